using System.Runtime.CompilerServices;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Publishing;

/// <summary>Pauses, repoints and resumes databases of a PgBouncer.</summary>
internal sealed class PgBouncerSession(PgBouncerAdmin admin, PgBouncerConsole console) : IRouterSession
{
    public const string TestDatabasePrefix = "ham4db-test-";

    private static readonly TimeSpan TestPause = TimeSpan.FromMilliseconds(50);
    private static readonly string[] ConnectedStates = ["sv_active", "sv_idle", "sv_used", "sv_tested"];

    // A SCRAM login blocks PgBouncer's only thread, so each configuration entry keeps one connection open.
    private static readonly ConditionalWeakTable<PgBouncerAdmin, PgBouncerConsole> Idle = [];

    private List<Dictionary<string, string>> _databases = [];
    private List<Dictionary<string, string>> _testDatabases = [];

    public bool IsPaused => console.IsAllPaused || _databases.Exists(database => database["paused"] == "1");

    // Such a process serves all databases of one cluster and nothing else, and has a test database for each of its files.
    private bool IsJoined => admin.Fingerprint.Length > 0;

    public static async Task<IRouterSession> OpenAsync(PgBouncerAdmin admin, CancellationToken cancellationToken)
    {
        var isKept = Idle.Remove(admin, out var kept);
        if (isKept)
        {
            try
            {
                return await OpenAsync(admin, kept!, cancellationToken);
            }
            catch (IOException)
            {
                // PgBouncer has restarted, or has closed the connection.
            }
        }

        var console = await PgBouncerConsole.ConnectAsync(admin, cancellationToken);
        return await OpenAsync(admin, console, cancellationToken);
    }

    private static async Task<IRouterSession> OpenAsync(
        PgBouncerAdmin admin,
        PgBouncerConsole console,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var isNew = !console.IsIdle;
            if (isNew)
            {
                await console.LogInAsync(admin.User, admin.Password, cancellationToken);
            }

            var session = new PgBouncerSession(admin, console);
            await session.ReadAsync(cancellationToken);

            // The rights are fixed at the login, and a probe each second would fill PgBouncer's log.
            var isProbeDue = isNew || console.IsAllPaused || await session.AreClientsStuckAsync(cancellationToken);
            if (isProbeDue)
            {
                await console.ProbeAsync(cancellationToken);
            }

            return session;
        }
        catch
        {
            await console.DisposeAsync();
            throw;
        }
    }

    public bool WritesTo(InstanceKey server) => _databases.Exists(database => IsAt(database, server));

    // The console cannot show a configuration file without loading it.
    public bool Lacks(InstanceKey server) => IsJoined && !_testDatabases.Exists(database => IsAt(database, server));

    public string? FindFault(InstanceKey server) => null;

    public ConnectCounts? CountConnects(InstanceKey server) => IsPaused ? null : console.Readings;

    // PgBouncer connects only for a client, and only to a server that one of its databases names.
    public async Task<bool?> ConnectsToAsync(InstanceKey server, CancellationToken cancellationToken)
    {
        if (_testDatabases.Find(database => IsAt(database, server)) is not { } test)
        {
            return null;
        }

        // After a failure, it rejects clients until its next attempt has succeeded.
        while (!await TryQueryAsync(test["name"], cancellationToken))
        {
            await Task.Delay(TestPause, cancellationToken);
        }

        return true;
    }

    public Task<string?> FindTestGapAsync(InstanceKey server, CancellationToken cancellationToken) =>
        Task.FromResult(
            _testDatabases.Exists(database => IsAt(database, server)) ? null
            : IsJoined ? "Repeat 'ham4db router add' there."
            : "Add a test database for each member."
        );

    public async Task<RouterSetup> InspectAsync(CancellationToken cancellationToken)
    {
        // The setting cannot change while the process runs, so it is read once for each connection.
        if (console.SharesPort is null)
        {
            var settings = await console.RunAsync(["SHOW CONFIG"], cancellationToken);
            console.SharesPort = settings.Exists(row => row["key"] == "so_reuseport" && row["value"] is "1" or "yes");
        }

        var reachesOneOfSeveral = console.SharesPort == true && !admin.Address.StartsWith('/');
        return new(
            reachesOneOfSeveral
                ? "so_reuseport is on, so other processes on this port would stay with a former primary; list each process's own Unix socket instead"
                : null,
            []
        );
    }

    public Task HoldAsync(CancellationToken cancellationToken) =>
        IsJoined ? PauseAllAsync(cancellationToken) : PauseEachAsync(cancellationToken);

    public async Task PointAsync(RouteTarget target, CancellationToken cancellationToken)
    {
        if (FindAstray(target.Primary) is not null)
        {
            if (!RouterText.IsPlain(target.Primary.Host))
            {
                throw new RouterException($"the host name of {target.Primary} cannot be used in a configuration");
            }

            if (admin.DatabasesFile.Length > 0)
            {
                DatabasesFile.Point(admin.DatabasesFile, admin.Databases, target.Primary);
                await ReloadAsync([], admin.DatabasesFile, target.Primary, cancellationToken);
            }
            else
            {
                await SwitchFileAsync(target.Primary, cancellationToken);
            }
        }

        if (target.ClosesConnections)
        {
            await CloseObsoleteAsync(cancellationToken);
        }

        var obstacle =
            admin.DatabasesFile.Length > 0 ? DatabasesFile.FindObstacle(admin.DatabasesFile, admin.Databases) : null;
        if (obstacle is not null)
        {
            throw new RouterException(obstacle) { IsRejection = true };
        }
    }

    public async Task ReleaseAsync(CancellationToken cancellationToken)
    {
        foreach (var database in _databases.Where(database => database["paused"] == "1"))
        {
            await ResumeAsync($"RESUME \"{database["name"]}\"", cancellationToken);
        }

        await console.ProbeAsync(cancellationToken);
        if (console.IsAllPaused)
        {
            await ResumeAsync("RESUME", cancellationToken);
        }
    }

    public ValueTask DisposeAsync()
    {
        var isKept = console.IsIdle && Idle.TryAdd(admin, console);
        return isKept ? ValueTask.CompletedTask : console.DisposeAsync();
    }

    private static bool IsAt(Dictionary<string, string> database, InstanceKey server) =>
        string.Equals(database["host"], server.Host, StringComparison.OrdinalIgnoreCase)
        && database["port"] == $"{server.Port}";

    private static string SetFile(string path) =>
        $"SET conffile = '{path.Replace("'", "''", StringComparison.Ordinal)}'";

    private string? FindAstray(InstanceKey primary) =>
        admin.Databases.FirstOrDefault(name =>
            !_databases.Exists(database => database["name"] == name && IsAt(database, primary))
        );

    private bool Serves(string database) =>
        IsJoined
            ? database != "pgbouncer" && !database.StartsWith(TestDatabasePrefix, StringComparison.Ordinal)
            : admin.Databases.Contains(database);

    private async Task PauseAllAsync(CancellationToken cancellationToken)
    {
        if (!console.IsAllPaused)
        {
            await console.PauseAllAsync(cancellationToken);
        }
    }

    // PAUSE answers only when the database is idle, so each further database needs a connection of its own.
    private Task PauseEachAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(
            admin.Databases.Select(
                (name, index) =>
                    index == 0
                        ? console.RunAsync([$"PAUSE \"{name}\""], cancellationToken)
                        : PauseApartAsync(name, cancellationToken)
            )
        );

    private async Task PauseApartAsync(string name, CancellationToken cancellationToken)
    {
        await using var other = await PgBouncerConsole.ConnectAsync(admin, cancellationToken);
        await other.LogInAsync(admin.User, admin.Password, cancellationToken);
        await other.RunAsync([$"PAUSE \"{name}\""], cancellationToken);
    }

    private async Task ResumeAsync(string command, CancellationToken cancellationToken)
    {
        try
        {
            await console.RunAsync([command], cancellationToken);
        }
        catch (RouterException exception) when (exception.Message.Contains("is not paused", StringComparison.Ordinal))
        {
            // Another manager was faster.
        }
    }

    private async Task<bool> TryQueryAsync(string database, CancellationToken cancellationToken)
    {
        try
        {
            await using var client = await PgBouncerConsole.ConnectAsync(admin, cancellationToken);
            await client.LogInAsync(admin.User, admin.Password, database, cancellationToken);
            await client.RunAsync(["SELECT 1"], cancellationToken);
            return true;
        }
        catch (Exception exception) when (exception is RouterException or IOException)
        {
            return false;
        }
    }

    private async Task<bool> AreClientsStuckAsync(CancellationToken cancellationToken)
    {
        var all = IsPaused ? [] : await console.RunAsync(["SHOW POOLS"], cancellationToken);
        var pools = all.FindAll(pool => Serves(pool["database"]));
        CountReading(pools);
        return pools.Exists(pool => pool["cl_waiting"] != "0" && pool["sv_active"] == "0");
    }

    private void CountReading(List<Dictionary<string, string>> pools)
    {
        var counts = console.Readings;
        if (pools.Exists(pool => ConnectedStates.Any(state => pool[state] != "0")))
        {
            console.Readings = counts with { Answered = counts.Answered + 1 };
        }
        else if (pools.Exists(pool => pool["cl_waiting"] != "0" || pool["sv_login"] != "0"))
        {
            console.Readings = counts with { Failed = counts.Failed + 1 };
        }
    }

    private async Task ReadAsync(CancellationToken cancellationToken)
    {
        var all = await console.RunAsync(["SHOW DATABASES"], cancellationToken);
        _databases = all.FindAll(database => admin.Databases.Contains(database["name"]));
        _testDatabases = all.FindAll(database =>
            database["name"].StartsWith(TestDatabasePrefix, StringComparison.Ordinal)
        );
    }

    private Task SwitchFileAsync(InstanceKey primary, CancellationToken cancellationToken)
    {
        var file = admin
            .ConfigFile.Replace("{host}", primary.Host, StringComparison.Ordinal)
            .Replace("{port}", $"{primary.Port}", StringComparison.Ordinal);
        return ReloadAsync([SetFile(file)], file, primary, cancellationToken);
    }

    // Older versions report success even if the file is missing, so the result is read back.
    private async Task ReloadAsync(
        string[] before,
        string file,
        InstanceKey primary,
        CancellationToken cancellationToken
    )
    {
        await console.RunAsync([.. before, "RELOAD"], cancellationToken);
        await ReadAsync(cancellationToken);
        if (FindAstray(primary) is { } name)
        {
            throw new RouterException(
                $"{file} cannot be loaded, or does not give database {name} host={primary.Host} port={primary.Port}"
            );
        }
    }

    // KILL also disconnects idle clients, so it is used only if a connection still waits for the old server.
    private async Task CloseObsoleteAsync(CancellationToken cancellationToken)
    {
        var servers = await console.RunAsync(["SHOW SERVERS"], cancellationToken);
        var stuck = servers
            .Where(server => server["close_needed"] == "1" && server["state"] is not ("idle" or "used"))
            .Select(server => server["database"])
            .Where(Serves)
            .Distinct();

        // Clients choose the names of a joined PgBouncer's databases.
        foreach (var name in stuck.Select(name => name.Replace("\"", "\"\"", StringComparison.Ordinal)))
        {
            await console.RunAsync([$"KILL \"{name}\"", $"RESUME \"{name}\""], cancellationToken);
        }
    }
}
