using System.Collections.Concurrent;
using System.Data.Common;
using System.Globalization;
using System.Net.Sockets;
using System.Security.Authentication;

namespace Ham4Db.Storage;

/// <summary>
/// Finds the server that takes writes among those that a store may be on, and keeps to it until it fails or refuses them. Then all are asked again and again until one does;
/// callers wait for it, and hardly any more once it takes longer than to replace a server.
/// </summary>
internal sealed class SqlServers(SqlDialect dialect, StoreAddress address, TimeProvider time) : IAsyncDisposable
{
    // More changes than can be lost with a server that others replace.
    private const long Leap = 1_000_000;

    // How long callers wait after a loss, and for how long at least: until each server that answers was asked again.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2.5);
    private static readonly TimeSpan LeastPatience = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(2);

    // A login costs a server far more than a question, and that server may be in the middle of its promotion. A name or
    // a proxy can come to mean another server, however, which only a new connection would reach.
    private static readonly TimeSpan ConnectionLife = TimeSpan.FromSeconds(1);

    // Of several that take writes the first in the address is used, if it is no slower than this.
    private static readonly TimeSpan Precedence = TimeSpan.FromMilliseconds(200);

    private readonly Lock gate = new();
    private readonly CancellationTokenSource closing = new();
    private readonly ConcurrentDictionary<StoreHost, Refusal> refusals = [];
    private Task<SqlServer>? current;
    private Task<bool> hasStopped = Task.FromResult(false);
    private long? lost;

    /// <summary>Finds the first server; makes the schema and the tables if they are missing.</summary>
    /// <exception cref="StoreUnavailableException">None takes writes now.</exception>
    public async Task OpenAsync()
    {
        var server = await FindAsync(isFirst: true);
        lock (gate)
        {
            current = Task.FromResult(server);
        }
    }

    /// <summary>The server to use now.</summary>
    /// <exception cref="StoreUnavailableException">None takes writes.</exception>
    public async Task<SqlServer> CurrentAsync(CancellationToken ct)
    {
        Task<SqlServer> found;
        Task<bool> stopped;
        lock (gate)
        {
            ObjectDisposedException.ThrowIf(closing.IsCancellationRequested || current is null, typeof(ITableStore));
            found = current;
            stopped = hasStopped;
        }

        if (found.IsCompletedSuccessfully)
        {
            return found.Result;
        }
        try
        {
            var left = Patience - time.GetElapsedTime(lost!.Value);
            var waiting = found.WaitAsync(left > LeastPatience ? left : LeastPatience, time, ct);
            var isRefused = await Task.WhenAny(waiting, stopped) == stopped && await stopped;
            return isRefused ? throw Unavailable(isRefused) : await waiting;
        }
        catch (TimeoutException)
        {
            throw Unavailable();
        }
    }

    /// <summary>Uses a server no more.</summary>
    public void Leave(SqlServer server, SqlFault fault)
    {
        lock (gate)
        {
            if (
                closing.IsCancellationRequested
                || current is not { IsCompletedSuccessfully: true }
                || current.Result != server
            )
            {
                return;
            }
            lost = time.GetTimestamp();
            hasStopped =
                address.FailsWhenRefused && fault == SqlFault.Server
                    ? Task.Run(() => StoppedServer.RefusesAsync(server.Host, time))
                    : Task.FromResult(false);
            current = Task.Run(() => FindAsync(isFirst: false));
        }

        _ = server.DisposeAsync().AsTask();
    }

    /// <summary>What went wrong, in words for the person who runs the service.</summary>
    public StoreUnavailableException Unavailable(StoreHost host, Exception error) =>
        new($"The store on {address.Product} at {host} cannot be used: {Explain(error)}.", error);

    public async ValueTask DisposeAsync()
    {
        await closing.CancelAsync();
        Task<SqlServer>? last;
        lock (gate)
        {
            last = current;
        }
        if (last is not null)
        {
            await DropAsync(last!);
        }
    }

    private async Task<SqlServer> FindAsync(bool isFirst)
    {
        while (true)
        {
            using var found = CancellationTokenSource.CreateLinkedTokenSource(closing.Token);
            var hosts = address.Hosts.Union(address.FurtherHosts?.Invoke() ?? []);
            var asked = hosts.Select(host => Task.Run(() => AskAsync(host, isFirst, found.Token))).ToList();
            for (var left = asked.ToList(); left.Count > 0 && !asked.Exists(TakesWrites); )
            {
                left.Remove(await Task.WhenAny(left));
            }
            if (asked.FindIndex(TakesWrites) > 0)
            {
                Task responses = Task.WhenAll(asked);
                await responses.WaitAsync(Precedence, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            var chosen = asked.Find(TakesWrites);
            await found.CancelAsync();
            foreach (var other in asked.Where(answer => answer != chosen))
            {
                _ = DropAsync(other);
            }
            closing.Token.ThrowIfCancellationRequested();
            if (chosen is null)
            {
                throw Unavailable();
            }
            var server = (await chosen)!;
            try
            {
                await server.UseAsync(connection => PrepareAsync(server, connection), Limit(AnswerLimit * 2));
                return server;
            }
            catch (Exception e)
            {
                await server.DisposeAsync();
                refusals[server.Host] = new(Explain(e), e);
                if (isFirst)
                {
                    throw e as StoreUnavailableException ?? Unavailable(server.Host, e);
                }
                await Task.Delay(Pause, time, closing.Token);
            }
        }
    }

    private static bool TakesWrites(Task<SqlServer?> answer) =>
        answer is { IsCompletedSuccessfully: true, Result: not null };

    private static async Task DropAsync(Task<SqlServer?> answer)
    {
        try
        {
            if (await answer is { } unused)
            {
                await unused.DisposeAsync();
            }
        }
        catch (OperationCanceledException)
        {
            // It was told to stop.
        }
    }

    /// <summary>Asks a server until it takes writes.</summary>
    /// <returns>Null if it does not, and is asked only once.</returns>
    private async Task<SqlServer?> AskAsync(StoreHost host, bool isFirst, CancellationToken ct)
    {
        for (var way = address; ; )
        {
            SqlServer? server = null;
            var isPlainNext = false;
            try
            {
                server = new(host, dialect.Connect(way, host, SqlServer.MostConnections), time);
                if (await AcceptsSoonAsync(server, way, isFirst, ct))
                {
                    return server;
                }
            }
            catch (Exception e)
            {
                // Whatever it was: another server may do, and if none does, all are told.
                refusals[host] = new(Explain(e), e);
                // It offers TLS that we cannot speak, such as that of an old version.
                isPlainNext = way.Tls == StoreTls.Prefer && IsOfTls(e);
            }

            if (server is not null)
            {
                await server.DisposeAsync();
            }
            if (isPlainNext)
            {
                way = address with { Tls = StoreTls.Disable };
            }
            else if (isFirst)
            {
                return null;
            }
            else
            {
                await Task.Delay(Pause, time, ct);
            }
        }
    }

    /// <summary>Asks a server whether it takes writes, and repeats that on the same connection for a while.</summary>
    private async Task<bool> AcceptsSoonAsync(SqlServer server, StoreAddress way, bool isFirst, CancellationToken ct)
    {
        var began = time.GetTimestamp();
        while (await ObjectionAsync(server, way, isFirst) is { } objection)
        {
            refusals[server.Host] = new(objection, null);
            if (isFirst || ct.IsCancellationRequested || time.GetElapsedTime(began) >= ConnectionLife)
            {
                return false;
            }

            await Task.Delay(Pause, time, CancellationToken.None);
        }

        return true;
    }

    private async Task<string?> ObjectionAsync(SqlServer server, StoreAddress way, bool isFirst)
    {
        try
        {
            return await server.UseAsync(connection => ObjectionAsync(server, connection), Limit(AnswerLimit));
        }
        catch (Exception e) when (isFirst && dialect.FaultOf(e) == SqlFault.NoSchema)
        {
            await dialect.MakeSchemaAsync(way, server.Host, Limit(AnswerLimit));
            return await server.UseAsync(connection => ObjectionAsync(server, connection), Limit(AnswerLimit));
        }
    }

    private async Task<string?> ObjectionAsync(SqlServer server, DbConnection connection)
    {
        server.IsOneByOne = await dialect.IsOneByOneAsync(connection);
        server.WritesUnlogged = await dialect.CanWriteUnloggedAsync(connection);
        await using var command = new SqlText($"SELECT {dialect.ReadOnly}").On(connection);
        return SqlDialect.IsOff(await command.ExecuteScalarAsync())
            ? await dialect.ObjectionAsync(connection, CancellationToken.None)
            : "it accepts no writes (it is read-only)";
    }

    /// <summary>Makes the tables, or sees that they are of a format that is known; after another server a new count of changes begins.</summary>
    private async Task<bool> PrepareAsync(SqlServer server, DbConnection connection)
    {
        var known = dialect.Formats.Count;
        var format = await FormatAsync(connection);
        if (format > known)
        {
            throw new StoreUnavailableException(
                $"The store on {address.Product} at {server.Host} has format {format} and was written by a newer version; this one knows format {known}."
            );
        }
        if (format < known)
        {
            foreach (var step in dialect.Formats.Skip(format))
            {
                await RunAsync(connection, new(step));
            }
            await RunAsync(
                connection,
                new SqlText("INSERT INTO ham4db_state (id, format, position) VALUES (1, ")
                    .Value(known)
                    .Add($", 0) {dialect.OrLeaveState}")
            );
            await RunAsync(
                connection,
                new SqlText("UPDATE ham4db_state SET format = ")
                    .Value(known)
                    .Add(" WHERE id = 1 AND format < ")
                    .Value(known)
            );
        }

        await AddUnloggedTableAsync(connection);
        if (lost is null)
        {
            return true;
        }
        await RunAsync(connection, new($"UPDATE ham4db_state SET position = position + {Leap} WHERE id = 1"));
        await using var command = new SqlText("SELECT position FROM ham4db_state WHERE id = 1").On(connection);
        server.Origin = Convert.ToInt64(await command.ExecuteScalarAsync(), CultureInfo.InvariantCulture);
        return true;
    }

    // It is no part of the format, because it may be empty or missing without a loss, and older versions ignore it.
    private async Task AddUnloggedTableAsync(DbConnection connection)
    {
        try
        {
            await RunAsync(connection, new("SELECT 1 FROM ham4db_unlogged WHERE 1 = 0"));
        }
        catch (DbException e) when (dialect.FaultOf(e) == SqlFault.NoTable)
        {
            await RunAsync(connection, new(dialect.CreateUnloggedTable));
        }
    }

    private async Task<int> FormatAsync(DbConnection connection)
    {
        try
        {
            await using var command = new SqlText("SELECT format FROM ham4db_state WHERE id = 1").On(connection);
            return Convert.ToInt32(await command.ExecuteScalarAsync(), CultureInfo.InvariantCulture);
        }
        catch (DbException e) when (dialect.FaultOf(e) == SqlFault.NoTable)
        {
            return 0;
        }
    }

    private static async Task RunAsync(DbConnection connection, SqlText sql)
    {
        await using var command = sql.On(connection);
        await command.ExecuteNonQueryAsync();
    }

    private StoreUnavailableException Unavailable(bool isRefused = false)
    {
        var known = address
            .Hosts.Select(host =>
                (Host: host, Refusal: refusals.GetValueOrDefault(host) ?? new("it has not responded yet", null))
            )
            .ToList();
        return new(
            known is [var only]
                ? $"The store on {address.Product} at {only.Host} cannot be used: {only.Refusal.Why}."
                : $"None of the servers of the store on {address.Product} accepts writes. {string.Join(" ", known.Select(answer => $"{answer.Host}: {answer.Refusal.Why}."))}",
            known.Select(answer => answer.Refusal.Error).FirstOrDefault(error => error is not null)
        )
        {
            IsRefused = isRefused,
        };
    }

    private static bool IsOfTls(Exception? error) =>
        error is not null && (error is AuthenticationException || IsOfTls(error.InnerException));

    private string Explain(Exception error)
    {
        if (IsOfTls(error))
        {
            return "no encrypted connection to it can be made: check sslmode, sslrootcert, and that its certificate is issued for this host";
        }
        if (dialect.Advice(error, address) is { } advice)
        {
            return advice;
        }
        if (error is OperationCanceledException)
        {
            return "it does not respond";
        }
        // The drivers' own sentences say that something failed, the innermost one says what.
        var cause = error;
        while (cause.InnerException is { } inner)
        {
            cause = inner;
        }
        return cause switch
        {
            TimeoutException or OperationCanceledException => "it does not respond",
            SocketException => $"it cannot be reached ({cause.Message}): {SqlDialect.Reach}",
            _ => cause.Message.Split('\n')[0].Trim().TrimEnd('.'),
        };
    }

    private CancellationToken Limit(TimeSpan limit) => new CancellationTokenSource(limit, time).Token;

    private sealed record Refusal(string Why, Exception? Error);
}
