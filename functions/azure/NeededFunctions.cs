using System.Collections.Immutable;
using Ham4Db.Functions.Api;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Monitoring;
using Microsoft.Azure.Functions.Worker.Core.FunctionMetadata;
using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.Functions.Hosting;

/// <summary>
/// Names the functions to the host: all of them, but <see cref="ProbeShard"/> only where the fleet is divided.
/// Elsewhere the host would ask every second for a queue that nobody fills. An embedded manager leaves only the API to it.
/// </summary>
internal sealed class NeededFunctions(IFunctionMetadataProvider all, Ham4DbOptions options, bool isEmbedded)
    : IFunctionMetadataProvider
{
    /// <summary>Puts this in front of the provider that the worker has registered.</summary>
    public static void Register(IServiceCollection services, bool isEmbedded)
    {
        var registered = services.Last(service => service.ServiceType == typeof(IFunctionMetadataProvider));
        services.AddSingleton<IFunctionMetadataProvider>(provider => new NeededFunctions(
            (IFunctionMetadataProvider)(
                registered.ImplementationInstance
                ?? registered.ImplementationFactory?.Invoke(provider)
                ?? ActivatorUtilities.CreateInstance(provider, registered.ImplementationType!)
            ),
            provider.GetRequiredService<Ham4DbOptions>(),
            isEmbedded
        ));
    }

    /// <inheritdoc/>
    public async Task<ImmutableArray<IFunctionMetadata>> GetFunctionMetadataAsync(string directory)
    {
        var functions = await all.GetFunctionMetadataAsync(directory);
        if (isEmbedded)
        {
            return functions.RemoveAll(function => function.Name != ApiFunction.Name);
        }
        return options.ProbeShards > 1 ? functions : functions.RemoveAll(function => function.Name == ProbeShard.Name);
    }
}
