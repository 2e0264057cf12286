using System.Text;
using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Commands;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Joining;
using Ham4Db.Agent.Parsing;
using Ham4Db.Agent.PostgreSql;
using Ham4Db.Agent.Rebuilding;
using Ham4Db.Election.Agents;
using Ham4Db.ElectionServers;
using Ham4Db.ElectionServers.PostgreSql;
using Npgsql;

namespace Ham4Db.Agent.Elections;

/// <summary>PostgreSQL in elections.</summary>
internal sealed class ElectedPostgreSql(
    AgentOptions options,
    DatabasePrograms programs,
    VoterFile file,
    OperationDesk desk,
    ServerProcess process,
    ILogger logger
) : ElectedServer(options, file, desk, process, logger)
{
    private readonly AgentOptions _options = options;
    private readonly VoterFile _file = file;
    private readonly PostgreSqlServer _server = new(options, programs);
    private readonly string _folder = PostgreSqlStart.FolderOf(options);
    private bool _isPrepared;
    private long _startedForTerm;
    private long _startedForTimeline;

    private DatabaseOptions Database => _options.Database;

    private bool IsJoined => _options.HostFolder.Length > 0;

    private string MainFile =>
        new ServerConfiguration(Database, _options.StateFolder).File
        ?? Path.Combine(Database.DataFolder, "postgresql.conf");

    public override async Task<bool> AcceptsAsync(StoredLink link, VoterState state) =>
        state.Records is not [.., var latest]
        || await SourceLogin.WorksAsync(latest, OptionsOf(_file.Stored!.Member, link));

    public override async Task<string?> WhyNotEnrollAsync()
    {
        try
        {
            File.OpenHandle(MainFile, FileMode.Open, FileAccess.Write).Dispose();
            await using var connection = new NpgsqlConnection($"{LocalConnection()};Pooling=false;Timeout=3");
            await connection.OpenAsync(CancellationToken.None);
            return connection.PostgresParameters["is_superuser"] == "on"
                ? AgentInstallation.FindMissingGuard(isMySql: false)
                : $"Its account {connection.UserName} must be a superuser.";
        }
        catch (Exception exception) when (exception is NpgsqlException or IOException or UnauthorizedAccessException)
        {
            return exception.Message;
        }
    }

    public override async Task EnrollAsync(VoterState state)
    {
        var files = new TermSettings(_folder);
        Folders.CreatePrivate(_folder);
        DurableFile.GiveDirectory(_folder, ownerOf: Database.DataFolder);
        if (!files.IsInstalled)
        {
            DurableFile.Write(
                PostgreSqlStart.OrdinaryFileIn(_folder),
                Encoding.UTF8.GetBytes(
                    string.Join('\n', ReadOrdinary().Select(one => SettingFiles.LineOf(one.Key, one.Value)))
                ),
                DurableFile.Private
            );
        }

        // The last line of the file wins.
        var lines = await File.ReadAllLinesAsync(MainFile, Encoding.Latin1);
        if (!lines.TakeLast(files.Includes.Count).SequenceEqual(files.Includes))
        {
            var text = string.Concat(
                lines.Where(line => !files.Includes.Contains(line)).Concat(files.Includes).Select(line => line + "\n")
            );
            DurableFile.Write(MainFile, Encoding.Latin1.GetBytes(text), File.GetUnixFileMode(MainFile));
        }

        await ConnectAsync();
        await Adapter.EnrollAsync(state);
        if (!files.IsInstalled)
        {
            files.Install();
        }
    }

    public override async Task WithdrawAsync(VoterState state)
    {
        var files = new TermSettings(_folder);
        await ConnectAsync();
        if (files.IsInstalled)
        {
            _server.Settings.Set(((PostgreSqlMember)Adapter).OrdinarySettings(state));
            files.Remove();
            new StartNotes(_folder, Database.DataFolder).ForgetLeading();
            ForgetData();
        }

        if (ProcessId is not null)
        {
            await programs.DoAsync(
                "pg_ctl",
                ["reload", "-D", Database.DataFolder, "-s"],
                progress: null,
                CancellationToken.None
            );
        }
    }

    public override Task SealAsync()
    {
        _isPrepared = false;
        return base.SealAsync();
    }

    public override void ForgetData()
    {
        if (Directory.Exists(_folder))
        {
            new StartNotes(_folder, Database.DataFolder).ForgetFork();
        }
    }

    protected override Task<IMemberServer> CreateAdapterAsync(string member, StoredLink link) =>
        Task.FromResult<IMemberServer>(
            new PostgreSqlMember(OptionsOf(member, link), _folder, Database.DataFolder, this)
        );

    // This covers a start that bypasses the server's service, unless it follows the crash at once.
    protected override async Task WhileDownAsync(VoterState state)
    {
        if (state.IsEnrolled && !_isPrepared)
        {
            await PostgreSqlStart.PrepareAsync(_options);
            _isPrepared = true;
        }

        // A replaced primary rejoins automatically, even where the agent restarts no other crashed server.
        if (!_options.Restart.Enabled && _startedForTerm != state.Promised && HasCrashedInEarlierTerm(state))
        {
            _startedForTerm = state.Promised;
            await StartAsync();
        }

        // Nothing else restarts a standby that has panicked, and the new primary's commits may be waiting for it.
        if (
            state.IsEnrolled
            && !IsStarting
            && SkippedSegment.FindTimeline(Database.DataFolder) is { } timeline
            && _startedForTimeline != timeline
        )
        {
            _startedForTimeline = timeline;
            await StartAsync();
        }
    }

    protected override async Task<bool> StopServerAsync(TimeSpan timeout)
    {
        await programs.TryAsync(
            "pg_ctl",
            ["stop", "-D", Database.DataFolder, "-m", "fast", "-w", "-s"],
            timeout,
            CancellationToken.None
        );
        return ProcessId is null;
    }

    protected override async Task KillServerAsync()
    {
        await _server.StopHardAsync(CancellationToken.None);
        ProcessTable.KillBackends(Database.DataFolder);
    }

    protected override Task StartServerAsync() => _server.StartAsync(progress: null, CancellationToken.None);

    private MemberOptions OptionsOf(string member, StoredLink link)
    {
        var own = PostgreSqlStart.FindOrdinaryLink(_options) ?? ReadOrdinary();
        var connection = StandbySettings.Connection(
            _options,
            new(),
            own.GetValueOrDefault("primary_conninfo", ""),
            sources: ""
        );
        var slot = own.GetValueOrDefault("primary_slot_name", "");
        return new(member, LocalConnection(), link.User, link.Password)
        {
            // The password file of a host that has not joined may lack the managers' account.
            LinkOptions = ConnInfoParser
                .Parse(connection)
                .Where(one => one.Key != "password" && (one.Key != "passfile" || IsJoined))
                .ToDictionary(),
            Slot = slot.Length == 0 && IsJoined ? StandbySettings.NewSlot(_options) : slot,
        };
    }

    // On a joined host, the agent's own account is the superuser, and the managers' account is not.
    private string LocalConnection()
    {
        var postmaster = Postmaster.Read(Database.DataFolder);
        return new NpgsqlConnectionStringBuilder
        {
            Host =
                Database.SocketFolder.Length > 0
                    ? Database.SocketFolder
                    : postmaster.SocketFolder ?? "/var/run/postgresql",
            Port = postmaster.Port ?? Database.Port,
            Username = Database.ManagerUser.Length > 0 && !IsJoined ? Database.ManagerUser : Environment.UserName,
            Database = "postgres",
            Passfile = Database.PassFile.Length > 0 ? Database.PassFile : null,
            ApplicationName = "ham4db-agent",
            Options = ConnInfo.SessionOptions,
        }.ConnectionString;
    }

    private Dictionary<string, string> ReadOrdinary() =>
        _server
            .Settings.Read()
            .Where(setting => setting.Key is "primary_conninfo" or "primary_slot_name")
            .ToDictionary();

    private bool HasCrashedInEarlierTerm(VoterState state) =>
        state.IsEnrolled
        && state.Promised > state.Acted
        && state.RecordOf(state.Promised) is not null
        && ControlFile.Read(Database.DataFolder) is { IsInProduction: true };
}
