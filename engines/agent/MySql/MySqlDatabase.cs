using System.Globalization;
using Grpc.Core;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Joining;
using Ham4Db.Agent.Protocol;
using MySqlConnector;
using Action = Ham4Db.Agent.Protocol.Action;

namespace Ham4Db.Agent.MySql;

/// <summary>A MySQL or MariaDB server. The manager handles its replication over SQL, so the agent does only what needs the host.</summary>
internal sealed class MySqlDatabase(AgentOptions options, MySqlServer server, FileLayout layout, TimeProvider time)
    : IDatabase
{
    public bool CanDemote => false;

    public bool CanFence => false;

    public IReadOnlyList<string> StorageFolders => [.. layout.StorageFolders];

    public async Task<Instance> DescribeAsync(bool members, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        var instance = InstanceDescription.Begin(options, Postmaster.Read(options.Database), Engine.Mysql, time);
        instance.Manager = ClusterManager.ManagerNone;
        instance.State = instance.Process.Alive ? State.Unknown : State.Down;
        try
        {
            await FillAsync(instance, cancellationToken);
        }
        catch (ActionFailedException e)
        {
            instance.Notes.Add(e.Message);
            instance.LoginProblem = MySqlServer.IsLoginRefused(e)
                ? $"{e.Message}. Check Database:ManagerUser and Database:PasswordFile, and that the account exists on this server."
                : "";
        }
        catch (IOException e)
        {
            instance.Notes.Add(e.Message);
        }
        instance.RoleText = instance.Role.ToString();
        instance.StateText = instance.State.ToString();
        instance.CollectionMs = (uint)time.GetElapsedTime(started).TotalMilliseconds;
        return instance;
    }

    public async Task<Setup?> InspectSetupAsync(CancellationToken cancellationToken)
    {
        try
        {
            // Locks identify a directory under any of its paths.
            var variables = await server.ReadVariablesAsync(["datadir", .. PendingOptions.Names], cancellationToken);
            var pid = DataLock.FindHolder(options.Database.DataFolder).Pid;
            var configured = StartOptions.ReadAll(pid, options.Database.DataFolder, options.Database.MySql.IsMariaDb);
            return new()
            {
                PendingRestart = { PendingOptions.Find(configured, variables) },
                ServesDataFolder = pid > 0 && pid == DataLock.FindHolder(variables["datadir"]).Pid,
                StartsReadOnly = StartsReadOnly(pid),
                StartsAcknowledging = StartOptions.Acknowledge(configured),
                KeepsDeadConnections = options.Database.MySql.IsMariaDb && await DeadConnectionLimit.IsTooHighAsync(),
                Account = server.User,
            };
        }
        catch (ActionFailedException)
        {
            return null;
        }
    }

    public Task<DataIdentity> IdentifyAsync(CancellationToken cancellationToken) =>
        new MySqlIdentity(options.Database, server).ReadAsync(cancellationToken);

    public Refusal? Check(ActRequest request) =>
        request.Action is Action.Start or Action.Stop or Action.Restart
            ? null
            : new(StatusCode.Unimplemented, $"MySQL and MariaDB have no action {request.Action}.");

    public Task ActAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken) =>
        request.Action switch
        {
            Action.Start => server.StartAsync(cancellationToken),
            Action.Stop => server.StopAsync(cancellationToken),
            Action.Restart => server.RestartAsync(cancellationToken),
            _ => throw new ActionFailedException($"MySQL and MariaDB have no action {request.Action}."),
        };

    public Task<LogPart?> ReadLogAsync(uint timeline, ulong from, CancellationToken cancellationToken) =>
        Task.FromResult<LogPart?>(null);

    // The service manager would restart a server that was killed.
    public Task StopHardAsync(CancellationToken cancellationToken) => server.StopAsync(cancellationToken);

    public Task AllowWritesAsync(CancellationToken cancellationToken) =>
        server.QueryAsync("SET GLOBAL read_only = OFF", cancellationToken);

    public async Task<FollowedSource> ReadSourceAsync(CancellationToken cancellationToken)
    {
        const int Host = 1;
        const int Port = 3;
        const int Receiver = 10;
        var channels = await ReadChannelsAsync(cancellationToken);
        var running = channels.Where(row => row[Receiver] != "No").ToList();
        return running.Count == 0
            ? FollowedSource.None
            : FollowedSource.At(
                string.Join(' ', running.Select(row => $"{row[Host]}:{row[Port]}")),
                running.TrueForAll(row => row[Receiver] == "Yes")
            );
    }

    public bool StartsReadOnly(int pid) =>
        StartOptions.AreReadOnly(pid, options.Database.DataFolder, options.Database.MySql.IsMariaDb);

    // Only the option files decide how the server starts, and the agent does not edit them.
    public void BlockRestart() { }

    public Task UnblockRestartAsync(IActionProgress progress, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    public async Task RetireAsync(IActionProgress progress, CancellationToken cancellationToken)
    {
        var pid = Postmaster.Read(options.Database).Process.Pid;
        var mayRestart = StartsReadOnly(pid);
        await server.KillAsync(pid, cancellationToken);
        if (mayRestart)
        {
            await server.StartAsync(cancellationToken);
        }
        else
        {
            progress.Warn(
                "The server stays down because it may start writable. Set read_only=ON in my.cnf and start it."
            );
        }
    }

    private async Task<IEnumerable<string[]>> ReadChannelsAsync(CancellationToken cancellationToken)
    {
        if (options.Database.MySql.IsMariaDb)
        {
            // This form has two more columns at the beginning.
            var rows = await server.PollAsync("SHOW ALL SLAVES STATUS", cancellationToken);
            return rows.Select(row => row[2..]);
        }

        try
        {
            return await server.PollAsync("SHOW REPLICA STATUS", cancellationToken);
        }
        catch (ActionFailedException e)
            when (e.InnerException is MySqlException { ErrorCode: MySqlErrorCode.ParseError })
        {
            return await server.PollAsync("SHOW SLAVE STATUS", cancellationToken);
        }
    }

    private async Task FillAsync(Instance instance, CancellationToken cancellationToken)
    {
        var variables = await server.ReadVariablesAsync(
            ["version", "server_id", "read_only", .. FileLayout.Variables],
            cancellationToken
        );
        instance.Answers = true;
        instance.ServerId = uint.Parse(variables["server_id"], CultureInfo.InvariantCulture);
        instance.Version = variables["version"];
        instance.ReadOnly = variables["read_only"] != "OFF";
        instance.Role = instance.ReadOnly ? Role.Standby : Role.Primary;
        instance.State = State.Normal;
        instance.Healthy = instance.Process.Alive;
        if (!instance.Process.Alive)
        {
            instance.Process.Alive = true;
            instance.Notes.Add("The server responds but has not locked its files. Check Database:DataFolder.");
        }
        layout.Remember(variables);
    }
}
