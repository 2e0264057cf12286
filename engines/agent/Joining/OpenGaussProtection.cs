using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Elections;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Joining;

/// <summary>The steps of <c>ham4db protect</c> on openGauss. The managers never log in, so it needs no accounts.</summary>
internal sealed class OpenGaussProtection(
    AgentOptions options,
    IDatabase database,
    ElectedOpenGauss elected,
    DatabasePrograms programs,
    LocalSession session
) : IServerSetup
{
    private const string Names = "synchronous_standby_names";

    // Otherwise a standby's postgresql.conf, with its role's includes, is replaced by the primary's.
    private const string Strategy = "sync_config_strategy";

    private static readonly Dictionary<string, string> Wanted = new()
    {
        ["fsync"] = "on",
        ["synchronous_commit"] = "on",
        ["most_available_sync"] = "off",
        ["enable_stream_replication"] = "on",
        [Names] = "ANY 1 (*)",
        [Strategy] = "none_node",
    };

    public async Task<SetupAnswer> RunAsync(SetupRequest request, CancellationToken cancellationToken) =>
        request switch
        {
            { Step: SetupStep.SetupReloadCertificate } => new(),
            { Step: SetupStep.SetupSurvey, Installs: false } => await SurveyAsync(cancellationToken),
            { Step: SetupStep.SetupConfigure, Installs: false } => await ConfigureAsync(cancellationToken),
            _ => new() { Problems = { "This command does not support openGauss." } },
        };

    // A list of standbys is the operator's choice, and so is a commit that waits for their replay.
    private static bool IsWeaker(string name, string value) =>
        name switch
        {
            Names => value.Length == 0,
            "synchronous_commit" => value is not ("on" or "remote_apply"),
            _ => value != Wanted[name],
        };

    private async Task<SetupAnswer> SurveyAsync(CancellationToken cancellationToken)
    {
        var changes = await FindChangesAsync(cancellationToken);
        var instance = await database.DescribeAsync(members: false, cancellationToken);
        var setup = await database.InspectSetupAsync(cancellationToken);
        var answer = new SetupAnswer
        {
            Version = string.Join('.', instance.Version.Split('.').Take(2)),
            HoldsData = true,
            IsReplica = instance.Role is Role.Standby or Role.CascadeStandby,
            IsWritable = instance is { HasReadOnly: true, ReadOnly: false },
            CommitsWait = !changes.Contains(Names),
            Changes = { changes.Select(name => $"{name}={Wanted[name]}") },
            NeedsRestart = changes.Contains(Strategy),
            PrivilegedAccounts = { setup?.PrivilegedAccounts ?? [] },
        };
        var member = options.AdvertisedAddress.Contains(':')
            ? $"[{options.AdvertisedAddress}]"
            : options.AdvertisedAddress;
        if (await elected.FindObstacleAsync($"{member}:{options.Database.Port}", isConfigured: false) is { } obstacle)
        {
            answer.Obstacles.Add(obstacle);
        }

        // Commits would wait for it as soon as the primary is configured.
        if (answer.IsReplica && instance.Receiver is null)
        {
            answer.Obstacles.Add("The standby does not stream from a primary. Repair or rebuild it first.");
        }

        return answer;
    }

    private async Task<SetupAnswer> ConfigureAsync(CancellationToken cancellationToken)
    {
        foreach (var name in await FindChangesAsync(cancellationToken))
        {
            var verb = name == Strategy ? "set" : "reload";
            string[] arguments = [verb, "-D", programs.DataFolder, "-c", $"{name}='{Wanted[name]}'"];
            await programs.DoAsync("gs_guc", arguments, progress: null, cancellationToken);
        }

        return await SurveyAsync(cancellationToken);
    }

    private async Task<List<string>> FindChangesAsync(CancellationToken cancellationToken)
    {
        var sql =
            $"SELECT name, setting FROM pg_settings WHERE name IN ('{string.Join("', '", Wanted.Keys)}') ORDER BY 1";
        try
        {
            return
                await session.QueryAsync(Postmaster.Read(programs.DataFolder), sql, cancellationToken) is [var settings]
                ? [.. settings.Rows.Where(row => IsWeaker(row[0], row[1])).Select(row => row[0])]
                : throw new ActionFailedException(
                    $"The server accepts no connection. {session.LoginProblem}".TrimEnd()
                );
        }
        catch (TimeoutException exception)
        {
            throw new ActionFailedException("The server does not respond.", exception);
        }
    }
}
