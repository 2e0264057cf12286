using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Work;
using static Ham4Db.Functions.Api.LegacyRoute;

namespace Ham4Db.Functions.Api;

/// <summary>Calls about the configuration of this process.</summary>
internal sealed class ConfigurationCalls(ConfigurationState configuration, Audit audit) : ILegacyRoutes
{
    public IEnumerable<LegacyRoute> Routes => [Change("reload-configuration", ReloadAsync)];

    public async Task<LegacyAnswer> ReloadAsync(LegacyCall call)
    {
        var file = call.Query("config");
        try
        {
            var outcome = configuration.Reload(file.Length > 0 ? file : null);
            await audit.WriteAsync("reload-configuration", "", instance: null, call.Caller, outcome.ToString());
            return LegacyAnswer.Ok(outcome.ToString(), file);
        }
        catch (ConfigurationException exception)
        {
            throw OperationException.Invalid($"Nothing was changed. {exception.Message}");
        }
    }
}
