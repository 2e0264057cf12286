using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.MySql.Connections;

namespace Ham4Db.Engines.MySql.Sessions;

/// <content>Named locks. Whoever takes one on behalf of a recovery marks it by a second lock with that one's id, so that it is known on every server whose it is.</content>
internal sealed partial class MySqlSession
{
    /// <summary>Longest name of a lock that all servers take.</summary>
    private const int LongestLockName = 64;

    private (string Uid, long Epoch)? _actsFor;

    /// <inheritdoc/>
    public void ActFor(string uid, long epoch) => _actsFor = (uid, epoch);

    /// <inheritdoc/>
    public async Task<bool> TryLockAsync(string name, TimeSpan wait, CancellationToken cancellationToken)
    {
        // It knows no locks: the operator's epoch alone keeps two from changing it at once.
        if (Dialect.IsBinlogServer)
        {
            return true;
        }
        var literal = LockLiteral(name);
        var take = $"GET_LOCK({literal}, {(long)Math.Ceiling(wait.TotalSeconds)})";
        // Where a session holds one lock at a time, the mark would take the place of the lock.
        if (MarkOf(name) is { } mark)
        {
            take = $"IF({take} = 1, IF(GET_LOCK({mark}, 0) = 1, 1, 1), 0)";
        }
        var taken = await RunAsync(
            "taking a named lock",
            $"SELECT IF(COALESCE(IS_USED_LOCK({literal}), 0) = CONNECTION_ID(), 1, {take})",
            cancellationToken,
            wait
        );
        return taken.Scalar == "1";
    }

    /// <inheritdoc/>
    public async Task ReleaseLockAsync(string name, CancellationToken cancellationToken)
    {
        if (Dialect.IsBinlogServer)
        {
            return;
        }
        await RunAsync(
            "releasing a named lock",
            $"SELECT RELEASE_LOCK({LockLiteral(name)}){(MarkOf(name) is { } mark ? $", RELEASE_LOCK({mark})" : "")}",
            cancellationToken
        );
    }

    /// <inheritdoc/>
    public async Task LimitSilenceAsync(TimeSpan silence, CancellationToken cancellationToken)
    {
        if (Dialect.IsBinlogServer)
        {
            return;
        }
        var bound =
            silence == TimeSpan.Zero
                ? "@@global.wait_timeout"
                : ((long)Math.Ceiling(silence.TotalSeconds)).ToString(CultureInfo.InvariantCulture);
        await RunAsync("limiting the session", $"SET SESSION wait_timeout = {bound}", cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<string> DescribeLockHolderAsync(string name, CancellationToken cancellationToken)
    {
        if (Dialect.IsBinlogServer)
        {
            return "";
        }
        var holder = $"IS_USED_LOCK({LockLiteral(name)})";
        var found = await RunAsync(
            "finding the holder of a lock",
            $"SELECT USER, HOST FROM information_schema.PROCESSLIST WHERE ID = {holder}",
            cancellationToken
        );
        if (found.Tables is not [{ Count: > 0 } row, ..])
        {
            return "";
        }
        // Known only where performance_schema is on, and for sessions of our own account.
        var program = await connection.QueryAsync(
            $"SELECT GROUP_CONCAT(ATTR_VALUE ORDER BY ATTR_NAME DESC SEPARATOR ', process ') FROM performance_schema.session_account_connect_attrs WHERE PROCESSLIST_ID = {holder} AND ATTR_NAME IN ('program_name', '_pid')",
            options.OperationTimeout,
            cancellationToken
        );
        var host = row.At(0, 1) ?? "";
        // The client's port is another each time.
        if (host.LastIndexOf(':') is > 0 and var port)
        {
            host = host[..port];
        }
        return FailureClassifier.Clean(
            $"{row.At(0, 0)} from {host}{(program is { Error: null, Scalar: { Length: > 0 } named } ? $" ({named})" : "")}"
        );
    }

    /// <inheritdoc/>
    public async Task<bool> EndLockHoldersAsync(IReadOnlyList<string> names, CancellationToken cancellationToken)
    {
        if (!Dialect.HoldsSeveralLocks || names.Count == 0)
        {
            return false;
        }
        var locks = names.Select(LockLiteral).ToList();
        var holders = (
            await RunAsync(
                "finding the holders of locks",
                $"SELECT {string.Join(", ", locks.Select(name => $"IS_USED_LOCK({name})"))}",
                cancellationToken
            )
        ).Tables[0];
        var hasEnded = false;
        foreach (var held in locks.Where((_, column) => holders.At(0, column) is { Length: > 0 }))
        {
            // In one statement, so that it cannot be another's connection that has got the number meanwhile.
            var answer = await connection.QueryAsync(
                $"KILL IS_USED_LOCK({held})",
                options.OperationTimeout,
                cancellationToken
            );
            if (answer.Error is { Number: not UnknownThread } refused)
            {
                throw Refused("killing the holder of a lock", refused);
            }
            hasEnded |= answer.Error is null;
        }

        return hasEnded;
    }

    private string? MarkOf(string name) =>
        _actsFor is var (uid, epoch) && Dialect.HoldsSeveralLocks ? LockLiteral(LockMark.Of(name, uid, epoch)) : null;

    private static string LockLiteral(string name) =>
        SqlText.Quote(
            name.Length <= LongestLockName ? name : Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(name)))
        );
}
