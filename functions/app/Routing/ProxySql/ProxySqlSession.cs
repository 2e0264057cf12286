using System.Globalization;
using Ham4Db.Functions.Configuration;
using MySqlConnector;

namespace Ham4Db.Functions.Routing.ProxySql;

/// <summary>Changes two hostgroups through ProxySQL's admin interface.</summary>
internal sealed class ProxySqlSession(ProxySqlAdmin admin, MySqlConnection connection) : IRouterSession
{
    private const uint TimeoutSeconds = 3;

    private static readonly TimeSpan DrainPoll = TimeSpan.FromMilliseconds(10);

    private List<ProxySqlServer> _present = [];

    public static async Task<IRouterSession> OpenAsync(ProxySqlAdmin admin, CancellationToken cancellationToken)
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
            var session = new ProxySqlSession(admin, connection);
            var rows = await session.QueryAsync(ProxySqlPlan.Select(admin), cancellationToken);
            session._present = rows.ConvertAll(ProxySqlServer.Of);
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

    public bool WritesTo(InstanceKey server) => _present.Exists(row => row.Is(admin.WriterHostgroup, server));

    public bool Lacks(InstanceKey server) => false;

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

    public Task PointAsync(RouteTarget target, CancellationToken cancellationToken)
    {
        // Query rules can send a write to a reader, so a writable replica is never added.
        var readers = Readers(true)
            .FindAll(key =>
                !target.Writable.Contains(key) || _present.Exists(row => row.Is(admin.ReaderHostgroup, key))
            );
        var departed = _present
            .Select(row => target.Primary with { Host = row.Host, Port = row.Port })
            .Where(key => target.Departed.Contains(key.ToString()));
        return RunAsync(
            ProxySqlPlan.Make(
                admin,
                _present,
                target.Primary,
                readers,
                target.Demoted,
                [.. Readers(false), .. departed]
            ),
            cancellationToken
        );

        List<InstanceKey> Readers(bool isReadable) =>
            [.. target.Readers.Where(reader => reader.Value == isReadable).Select(reader => reader.Key).Order()];
    }

    public async Task ReleaseAsync(CancellationToken cancellationToken)
    {
        var held = await QueryAsync(ProxySqlPlan.SelectHeld(admin), cancellationToken);
        if (held.Count > 0)
        {
            await RunAsync(ProxySqlPlan.Release(admin), cancellationToken);
        }
    }

    public ValueTask DisposeAsync() => connection.DisposeAsync();

    // The driver's own errors, such as a timeout, have no SQL state.
    private static bool IsRejection(MySqlException exception) => exception.SqlState is not null;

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
