using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Configuration;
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
    ILogger logger,
    IServerSetup? helper = null
) : ElectedServer(options, file, desk, process, logger)
{
    /// <summary>The server reads option files in the order of their names, so this one overrides Ham4Db's others.</summary>
    public const string InertFile = "zzzz-ham4db-elections.cnf";

    // The server logs a warning for each option that it does not know.
    private static readonly string[] OnlyMySql = ["super-read-only", "-source-", "-replica-"];
    private static readonly string[] OnlyMariaDb = ["gtid-strict-mode"];

    private readonly AgentOptions _options = options;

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
            var grants = (await server.QueryAsync("SHOW GRANTS", CancellationToken.None)).ConvertAll(row => row[0]);
            var mayAdmit = grants.Exists(grant =>
                grant.Contains(" ON *.* ", StringComparison.Ordinal)
                && grant.EndsWith("WITH GRANT OPTION", StringComparison.Ordinal)
            );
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
            await AskHelperAsync(
                new()
                {
                    Step = SetupStep.SetupAdmitVoter,
                    Agent = new() { User = server.User, Password = Database.MySql.Password },
                }
            );
        }

        var settings = new MemberOptions(member, ConnectionOf(Database), link.User, link.Password)
        {
            LinkOptions = link.Tls,
            RunsEvents = RunsEvents,
        };
        return new MySqlMember(settings, _options.StateFolder, this);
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
