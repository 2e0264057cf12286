using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Hosting;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Joining;
using Ham4Db.Agent.MySql;
using Ham4Db.Agent.Protocol;
using Ham4Db.Election.Agents;
using Ham4Db.ElectionServers;
using Ham4Db.ElectionServers.MySql;
using MySqlConnector;

namespace Ham4Db.Agent.Elections;

/// <summary>MySQL or MariaDB in elections. On a joined host, the root helper changes how it starts.</summary>
internal sealed class ElectedMySql(
    AgentOptions options,
    MySqlServer server,
    VoterFile file,
    OperationDesk desk,
    ServerProcess process,
    TimeProvider time,
    ILogger logger,
    IServerSetup? helper = null
) : ElectedServer(options, file, desk, process, logger)
{
    /// <summary>The server reads option files in the order of their names, so this one overrides Ham4Db's others.</summary>
    public const string InertFile = "zzzz-ham4db-elections.cnf";

    // The server logs a warning for each option that it does not know.
    private static readonly string[] OnlyMySql = ["super-read-only", "-source-", "-replica-"];
    private static readonly string[] OnlyMariaDb = ["gtid-strict-mode"];

    private static readonly TimeSpan AccountInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan UrgentAccountInterval = TimeSpan.FromSeconds(1);

    private readonly AgentOptions _options = options;
    private readonly ILogger _logger = logger;
    private Task<bool> _accountCheck = Task.FromResult(true);
    private long _accountCheckedAt = time.GetTimestamp();

    private DatabaseOptions Database => _options.Database;

    private bool RunsEvents =>
        Database.MySql.IsMariaDb
        && helper is not null
        && StartOptions
            .ReadFiles(isMariaDb: true, except: Path.Combine(OptionFolders.Choose("mariadb") ?? "", InertFile))
            .GetValueOrDefault("event_scheduler")
            ?.ToUpperInvariant()
            is "ON"
                or "1";

    public static string InertOptions(bool isMariaDb, bool stopsEvents) =>
        string.Join(
            '\n',
            [
                "# Written by Ham4Db. The agent gives this server its role after each start.",
                "[mysqld]",
                .. MySqlMember.InertStart.Where(option => !(isMariaDb ? OnlyMySql : OnlyMariaDb).Any(option.Contains)),
                stopsEvents ? "event-scheduler=OFF\n" : "",
            ]
        );

    public override async Task<string?> WhyNotEnrollAsync()
    {
        try
        {
            var mayAdmit = await MayAdmitAsync();
            var start = StartOptions.ReadAll(ProcessId ?? 0, Database.DataFolder, Database.MySql.IsMariaDb);
            var startsInert =
                !StartOptions.Acknowledge(start)
                && (start.GetValueOrDefault("slave_start") ?? start.GetValueOrDefault("replica_start")) == "OFF";
            return !mayAdmit ? $"Its account '{server.User}' needs ALL PRIVILEGES WITH GRANT OPTION."
                : !startsInert && helper is null
                    ? $"Its server needs these options in my.cnf: {string.Join(", ", MySqlMember.InertStart)}."
                : helper is not null && !Database.MySql.IsMariaDb ? AgentInstallation.FindMissingGuard(isMySql: true)
                : null;
        }
        catch (ActionFailedException exception)
        {
            return exception.Message;
        }
    }

    public override Task EnrollAsync(VoterState state) =>
        AskHelperAsync(new() { Step = SetupStep.SetupStartInert, Confirmed = RunsEvents });

    public override async Task WithdrawAsync(VoterState state)
    {
        await AskHelperAsync(new() { Step = SetupStep.SetupStartOrdinary });
        await ConnectAsync();
        await Adapter.WithdrawAsync(state);
    }

    protected override async Task<IMemberServer> CreateAdapterAsync(string member, StoredLink link)
    {
        if (helper is not null && ProcessId is not null && await WhyNotEnrollAsync() is not null)
        {
            await AdmitSelfAsync();
        }

        var settings = new MemberOptions(member, ConnectionOf(Database), link.User, link.Password)
        {
            LinkOptions = link.Tls,
            RunsEvents = RunsEvents,
        };
        return new MySqlMember(settings, _options.StateFolder, this);
    }

    // A loaded dump replaces the accounts on every member. The open session keeps its privileges and hides that, but a
    // term's marker needs a new one. Restored data can lack the privileges before elections have begun again.
    protected override ServerLook Review(VoterState state, ServerLook look)
    {
        if (helper is null || look is { Role: ServerRole.Down, Problem: null })
        {
            return look;
        }

        // No vote may wait for this check.
        var interval = look.NeedsRenewal || look.Problem is not null ? UrgentAccountInterval : AccountInterval;
        if (_accountCheck.IsCompleted && time.GetElapsedTime(_accountCheckedAt) >= interval)
        {
            _accountCheck = KeepAccountAsync(state.IsEnrolled);
        }

        // A renewal cuts the followers' links first, and would stop commits if it could not go on.
        return look with
        {
            NeedsRenewal = look.NeedsRenewal && _accountCheck is { IsCompletedSuccessfully: true, Result: true },
        };
    }

    protected override Task<bool> StopServerAsync(TimeSpan timeout) => Task.FromResult(false);

    protected override Task KillServerAsync() =>
        ProcessId is { } pid ? server.KillAsync(pid, CancellationToken.None) : Task.CompletedTask;

    protected override Task StartServerAsync() => server.StartAsync(CancellationToken.None);

    // On a socket, the driver completes caching_sha2_password only over TLS.
    public static string ConnectionOf(DatabaseOptions database) =>
        new MySqlConnectionStringBuilder
        {
            Server = database.MySql.Socket,
            ConnectionProtocol = MySqlConnectionProtocol.UnixSocket,
            UserID = database.ManagerUser.Length > 0 ? database.ManagerUser : Environment.UserName,
            Password = database.MySql.Password,
            SslMode = database.MySql.IsMariaDb ? MySqlSslMode.Disabled : MySqlSslMode.Preferred,
        }.ConnectionString;

    private async Task<bool> MayAdmitAsync() =>
        (await server.QueryAsync("SHOW GRANTS", CancellationToken.None)).Exists(row =>
            row[0].Contains(" ON *.* ", StringComparison.Ordinal)
            && row[0].EndsWith("WITH GRANT OPTION", StringComparison.Ordinal)
        );

    /// <returns>False if the account lacks its privileges, and could not get them back.</returns>
    private async Task<bool> KeepAccountAsync(bool isEnrolled)
    {
        try
        {
            await (await HasLostPrivilegesAsync(isEnrolled) ? AdmitSelfAsync() : Task.CompletedTask);
            return true;
        }
        catch (ActionFailedException exception)
        {
            Log.ElectionStepFailed(_logger, exception.Message);
            return false;
        }
        finally
        {
            _accountCheckedAt = time.GetTimestamp();
        }
    }

    // A server that is starting, busy or full says nothing about the account. Outside elections, a refused login may
    // be a restore that is still in progress.
    private async Task<bool> HasLostPrivilegesAsync(bool isEnrolled)
    {
        try
        {
            return !await MayAdmitAsync();
        }
        catch (ActionFailedException exception)
        {
            return isEnrolled && exception.InnerException is MySqlException { ErrorCode: MySqlErrorCode.AccessDenied };
        }
    }

    private Task AdmitSelfAsync() =>
        AskHelperAsync(
            new()
            {
                Step = SetupStep.SetupAdmitVoter,
                Agent = new() { User = server.User, Password = Database.MySql.Password },
            }
        );

    private async Task AskHelperAsync(SetupRequest request)
    {
        if (
            helper is not null
            && await helper.RunAsync(request, CancellationToken.None) is { Problems: [var problem, ..] }
        )
        {
            throw new ActionFailedException(problem);
        }
    }
}
