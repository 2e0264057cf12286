using System.Data.Common;
using System.Globalization;
using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.PostgreSql;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agent.Rebuilding;
using Ham4Db.Election.Agents;
using Ham4Db.ElectionServers.OpenGauss;
using Npgsql;

namespace Ham4Db.Agent.Elections;

/// <summary>openGauss in elections.</summary>
internal sealed class ElectedOpenGauss(
    AgentOptions options,
    DatabasePrograms programs,
    IDatabase database,
    OpenGaussStart start,
    VoterFile file,
    OperationDesk desk,
    ServerProcess process,
    TimeProvider time,
    ILogger logger
) : ElectedServer(options, file, desk, process, logger)
{
    private static readonly TimeSpan StopPoll = TimeSpan.FromMilliseconds(20);

    private readonly AgentOptions _options = options;
    private readonly VoterFile _file = file;
    private OpenGaussMember? _member;
    private (DateTime Control, DateTime Folder)? _preparedFor;
    private long _startedForTerm;

    private DatabaseOptions Database => _options.Database;

    private string User => Database.ManagerUser.Length > 0 ? Database.ManagerUser : Environment.UserName;

    public override Task<string?> WhyNotEnrollAsync() => FindObstacleAsync(_file.Stored!.Member, isConfigured: true);

    /// <summary>What keeps the server from taking part in elections, as a sentence; null for nothing.</summary>
    /// <param name="name">The server's name in the cluster.</param>
    /// <param name="isConfigured">False to ignore what <c>ham4db protect</c> is about to change.</param>
    public async Task<string?> FindObstacleAsync(string name, bool isConfigured)
    {
        try
        {
            File.OpenHandle(start.Files.MainFile, FileMode.Open, FileAccess.Write).Dispose();
            await using var member = CreateMember(name);
            return await member.FindObstacleAsync(isConfigured);
        }
        catch (Exception exception) when (exception is DbException or IOException or UnauthorizedAccessException)
        {
            return exception.Message;
        }
    }

    public override async Task EnrollAsync(VoterState state)
    {
        var folder = PostgreSqlStart.FolderOf(_options);
        Folders.CreatePrivate(folder);
        DurableFile.GiveDirectory(folder, ownerOf: Database.DataFolder);
        await ConnectAsync();
        await Adapter.EnrollAsync(state);
        if (!start.Files.Settings.IsInstalled)
        {
            start.Files.Settings.Install();
        }
    }

    public override async Task WithdrawAsync(VoterState state)
    {
        if (start.Files.Settings.IsInstalled)
        {
            start.Files.Remove();
        }

        // A server that is down would read the lock at its next start.
        File.Delete(Path.Combine(Database.DataFolder, "disable_conn_file"));
        await ConnectAsync();
        await Adapter.WithdrawAsync(state);
    }

    public override Task SealAsync()
    {
        _preparedFor = null;
        return base.SealAsync();
    }

    public override void ForgetData()
    {
        _member?.ForgetRefusal();
        if (start.Files.Settings.IsInstalled)
        {
            start.Files.Notes.ForgetFork();
        }
    }

    protected override Task<IMemberServer> CreateAdapterAsync(string member, StoredLink link)
    {
        _member = CreateMember(member);
        return Task.FromResult<IMemberServer>(_member);
    }

    // openGauss has no start hook, so the files are prepared again whenever someone has changed the data directory.
    protected override async Task WhileDownAsync(VoterState state)
    {
        var control = Path.Combine(Database.DataFolder, "global", "pg_control");
        if (!state.IsEnrolled || IsStarting || !File.Exists(control) || !File.Exists(start.Files.MainFile))
        {
            return;
        }

        if (_preparedFor != ReadChanges())
        {
            await start.PrepareAsync();
            _preparedFor = ReadChanges();
        }

        // A replaced primary rejoins automatically.
        if (
            _startedForTerm != state.Promised
            && state.Promised > state.Acted
            && state.RecordOf(state.Promised) is not null
        )
        {
            _startedForTerm = state.Promised;
            await ((await start.ReadControlAsync()).State == "in production" ? StartAsync() : Task.CompletedTask);
        }

        (DateTime, DateTime) ReadChanges() =>
            (File.GetLastWriteTimeUtc(control), Directory.GetLastWriteTimeUtc(Database.DataFolder));
    }

    // gs_ctl itself looks only once a second.
    protected override async Task<bool> StopServerAsync(TimeSpan timeout)
    {
        var started = time.GetTimestamp();
        string[] arguments = ["stop", "-D", Database.DataFolder, "-m", "fast", "-W"];
        await programs.TryAsync("gs_ctl", arguments, timeout, CancellationToken.None);
        while (ProcessId is not null && time.GetElapsedTime(started) < timeout)
        {
            await Task.Delay(StopPoll, time, CancellationToken.None);
        }

        return ProcessId is null;
    }

    protected override Task KillServerAsync() => database.StopHardAsync(CancellationToken.None);

    protected override async Task StartServerAsync()
    {
        if (ProcessId is null)
        {
            var mode = await start.PrepareAsync() == Role.Primary ? "primary" : "standby";
            await ControlAsync(["start", "-D", Database.DataFolder, "-M", mode]);
        }
    }

    private OpenGaussMember CreateMember(string name)
    {
        var postmaster = Postmaster.Read(Database.DataFolder);
        var connection = new NpgsqlConnectionStringBuilder
        {
            Host = Database.SocketFolder.Length > 0 ? Database.SocketFolder : postmaster.SocketFolder ?? "/tmp",
            Port = postmaster.Port ?? Database.Port,
            Username = User,
            Database = "postgres",
            ApplicationName = "ham4db-agent",
        };
        return new(new(name, connection.ConnectionString, User, ""), start.Files, this, PromoteAsync);
    }

    private Task PromoteAsync(long term) =>
        ControlAsync(["failover", "-D", Database.DataFolder, "-T", term.ToString(CultureInfo.InvariantCulture), "-W"]);

    private async Task ControlAsync(string[] arguments) =>
        await programs.DoAsync("gs_ctl", arguments, progress: null, CancellationToken.None);
}
