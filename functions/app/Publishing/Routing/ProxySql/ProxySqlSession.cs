using System.Globalization;
using Ham4Db.Functions.Configuration;
using MySqlConnector;

namespace Ham4Db.Functions.Publishing;

/// <summary>Changes two hostgroups through ProxySQL's admin interface.</summary>
internal sealed class ProxySqlSession(ProxySqlAdmin admin, int listedNodes, MySqlConnection connection) : IRouterSession
{
    private const uint TimeoutSeconds = 3;

    private static readonly TimeSpan DrainPoll = TimeSpan.FromMilliseconds(10);

    private readonly Dictionary<InstanceKey, InstanceKey> _spellings = [];
    private List<ProxySqlServer> _present = [];
    private Task<List<Dictionary<string, string>>>? _pings;
    private bool _hasSaved;

    public static async Task<IRouterSession> OpenAsync(
        ProxySqlAdmin admin,
        int listedNodes,
        IReadOnlyList<InstanceKey> members,
        CancellationToken cancellationToken
    )
    {
        _ = RouterText.TryParseAddress(admin.Address, RouterText.ProxySqlPort, out var address);
        var settings = new MySqlConnectionStringBuilder
        {
            Server = address.Host,
            Port = (uint)address.Port,
            UserID = admin.User,
            Password = admin.Password,
            Pooling = false,
            ConnectionTimeout = TimeoutSeconds,
            DefaultCommandTimeout = TimeoutSeconds,
            CancellationTimeout = -1,
            AllowLoadLocalInfile = false,
        };
        var connection = new MySqlConnection(settings.ConnectionString);
        try
        {
            await connection.OpenAsync(cancellationToken);
            var session = new ProxySqlSession(admin, listedNodes, connection);
            await session.ReadAsync(cancellationToken);
            await session.LearnSpellingsAsync(members, cancellationToken);
            return session;
        }
        catch (MySqlException exception) when (IsRejection(exception))
        {
            await connection.DisposeAsync();
            throw new RouterException(exception.Message) { IsRejection = true };
        }
        catch
        {
            await connection.DisposeAsync();
            throw;
        }
    }

    public bool WritesTo(InstanceKey server) => FindWriter(server) is not null;

    public bool Lacks(InstanceKey server) => false;

    public string? FindFault(InstanceKey server) =>
        FindWriter(server) switch
        {
            { HasZeroWeight: true } => $"the writer {server} has weight 0",
            { IsShunned: true } => $"the writer {server} is shunned",
            { IsOffline: true, IsSuspended: false }
                when _present.Count(row => row.Hostgroup == admin.WriterHostgroup) == 1 =>
                $"the writer {server} is offline",
            _ => null,
        };

    public async Task<bool?> ConnectsToAsync(InstanceKey server, CancellationToken cancellationToken)
    {
        // All members are tested at once, and the connection runs one query at a time.
        _pings ??= QueryAsync(ProxySqlPlan.SelectReached(), cancellationToken);
        var listed = Spell(server);
        var rows = await _pings;
        var found = rows.Find(row => row["hostname"] == listed.Host && row["port"] == $"{listed.Port}");
        return found is null ? null : found["reached"] == "1";
    }

    public async Task<string?> FindTestGapAsync(InstanceKey server, CancellationToken cancellationToken) =>
        await ConnectsToAsync(server, cancellationToken) is null ? "Enable its monitor for each member." : null;

    public Task<RouterSetup> InspectAsync(CancellationToken cancellationToken) =>
        ProxySqlSetup.InspectAsync(admin, listedNodes, query => CountAsync(query, cancellationToken));

    public async Task HoldAsync(CancellationToken cancellationToken)
    {
        await RunAsync(ProxySqlPlan.Hold(admin), cancellationToken);
        while (true)
        {
            var busy = await QueryAsync(ProxySqlPlan.SelectBusy(admin), cancellationToken);
            if (busy.Count == 0)
            {
                return;
            }

            await Task.Delay(DrainPoll, cancellationToken);
        }
    }

    public async Task PointAsync(RouteTarget target, CancellationToken cancellationToken)
    {
        // Query rules can send a write to a reader, so a writable replica is never added.
        var readers = Readers(true)
            .Where(key =>
                !target.Writable.Contains(key) || _present.Exists(row => row.Is(admin.ReaderHostgroup, Spell(key)))
            );
        var departed = await FindDepartedAsync(target, cancellationToken);

        var statements = ProxySqlPlan.Make(
            admin,
            _present,
            Spell(target.Primary),
            [.. readers.Select(Spell)],
            [.. target.Demoted.Select(Spell)],
            [.. Readers(false).Select(Spell), .. departed],
            [.. _spellings.Where(spelling => spelling.Key != spelling.Value).Select(spelling => spelling.Value)]
        );
        if (statements.Count > 0)
        {
            await RunAsync(statements, cancellationToken);
            _hasSaved = true;
            await ReadAsync(cancellationToken);
        }

        IEnumerable<InstanceKey> Readers(bool isReadable) =>
            target.Readers.Where(reader => reader.Value == isReadable).Select(reader => reader.Key).Order();
    }

    public async Task ReleaseAsync(CancellationToken cancellationToken)
    {
        var held = await QueryAsync(ProxySqlPlan.SelectHeld(admin), cancellationToken);
        if (held.Count > 0)
        {
            await RunAsync(ProxySqlPlan.Release(admin), cancellationToken);
        }
        else if (!_hasSaved)
        {
            await RunAsync(ProxySqlPlan.Confirm(), cancellationToken);
        }
    }

    public ValueTask DisposeAsync() => connection.DisposeAsync();

    // The driver's own errors, such as a timeout, have no SQL state.
    private static bool IsRejection(MySqlException exception) => exception.SqlState is not null;

    private InstanceKey Spell(InstanceKey member) => _spellings.GetValueOrDefault(member, member);

    private ProxySqlServer? FindWriter(InstanceKey member) =>
        _present.Find(row => row.Is(admin.WriterHostgroup, Spell(member)));

    private async Task ReadAsync(CancellationToken cancellationToken)
    {
        var rows = await QueryAsync(ProxySqlPlan.Select(admin), cancellationToken);
        _present = rows.ConvertAll(ProxySqlServer.Of);
    }

    // A server that was forgotten under one name can still be a member under another.
    private async Task<IEnumerable<InstanceKey>> FindDepartedAsync(
        RouteTarget target,
        CancellationToken cancellationToken
    )
    {
        List<InstanceKey> departed = [];
        foreach (var text in target.Departed)
        {
            if (RouterText.TryParseAddress(text, target.Primary.Port, out var key))
            {
                departed.Add(key);
            }
        }

        await LearnSpellingsAsync(departed, cancellationToken);
        return departed.Select(Spell).Except(target.Readers.Keys.Append(target.Primary).Select(Spell));
    }

    // A row can name a member differently than the manager does, and ProxySQL may reach it only by that name.
    private async Task LearnSpellingsAsync(IReadOnlyList<InstanceKey> members, CancellationToken cancellationToken)
    {
        var listed = _present
            .Select(row => new InstanceKey(DatabaseEngine.MySql, row.Host, row.Port))
            .Distinct()
            .ToList();
        var unlisted = members.Except(listed).ToList();
        var strangers = listed.Except(members).ToList();
        if (unlisted.Count == 0 || strangers.Count == 0)
        {
            return;
        }

        var hosts = unlisted.Concat(strangers).Select(key => key.Host).Distinct().ToList();
        var resolved = await Task.WhenAll(hosts.Select(host => RouterSocket.ResolveAsync(host, cancellationToken)));
        var addresses = hosts.Zip(resolved).ToDictionary();
        foreach (var member in unlisted)
        {
            var same = strangers.Where(row =>
                row.Port == member.Port && addresses[row.Host].Intersect(addresses[member.Host]).Any()
            );
            _spellings[member] = same.FirstOrDefault(member);
        }
    }

    private async Task<int> CountAsync(string query, CancellationToken cancellationToken)
    {
        try
        {
            var rows = await QueryAsync(query, cancellationToken);
            return rows.Count;
        }
        catch (MySqlException exception) when (IsRejection(exception))
        {
            // An older version lacks the table, and with it the feature.
            return 0;
        }
    }

    private async Task RunAsync(IReadOnlyList<string> statements, CancellationToken cancellationToken)
    {
        foreach (var statement in statements)
        {
            try
            {
                await QueryAsync(statement, cancellationToken);
            }
            catch (MySqlException exception) when (IsRejection(exception))
            {
                throw new RouterException(exception.Message) { IsRejection = true };
            }
        }
    }

    // The driver cancels with KILL QUERY, which the admin interface lacks. The command's timeout bounds it instead.
    private async Task<List<Dictionary<string, string>>> QueryAsync(
        string statement,
        CancellationToken cancellationToken
    )
    {
        cancellationToken.ThrowIfCancellationRequested();
        await using var command = new MySqlCommand(statement, connection);
        await using var reader = await command.ExecuteReaderAsync(CancellationToken.None);
        List<Dictionary<string, string>> rows = [];
        while (await reader.ReadAsync(CancellationToken.None))
        {
            rows.Add(
                Enumerable
                    .Range(0, reader.FieldCount)
                    .ToDictionary(reader.GetName, i =>
                        Convert.ToString(reader.GetValue(i), CultureInfo.InvariantCulture) ?? ""
                    )
            );
        }

        return rows;
    }
}
