using System.Diagnostics;
using Ham4Db.Engines.MySql.Connections;

namespace Ham4Db.Engines.MySql.Sessions;

/// <summary>
/// Finds clients that keep writing on a read-only server, such as a heartbeat with a privileged account. The manager
/// cannot tell them by their own privileges, because a role or a routine's definer can lend some.
/// So it lets every busy account run its next statement, and watches the binary log.
/// </summary>
internal sealed class PrivilegedWriterWatch(
    ServerConnection connection,
    ReadOnlyExemptions exemptions,
    TimeSpan timeout
)
{
    /// <summary>The longest pause between two writes that is noticed. Heartbeat tools write once a second.</summary>
    public static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(1100);

    // BEGIN, a write and COMMIT have ended when the fourth statement begins.
    private const int StatementsOfTransaction = 4;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(1);

    /// <summary>The accounts that may have written; null if the binary log did not grow.</summary>
    /// <param name="limit">How long to watch at most.</param>
    /// <param name="isStrict">Watch for that long, because a writer may be reading, or not connected yet.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="MySqlConnector.MySqlException">The server refuses.</exception>
    public async Task<IReadOnlyList<string>?> FindAsync(
        TimeSpan limit,
        bool isStrict,
        CancellationToken cancellationToken
    )
    {
        var started = Stopwatch.GetTimestamp();
        var (before, position) = await LookAsync(cancellationToken);
        var statements = before
            .Where(client => client.IsBusy)
            .DistinctBy(client => client.User)
            .ToDictionary(client => client.User, _ => 0);
        while ((isStrict || statements.Count > 0) && Stopwatch.GetElapsedTime(started) < limit)
        {
            await Task.Delay(Pause, cancellationToken);
            var (now, reached) = await LookAsync(cancellationToken);
            if (reached != position)
            {
                var newcomers = now.Where(client => isStrict && client.IsBusy).Select(client => client.User);
                return [.. statements.Keys.Union(newcomers).Select(FailureClassifier.Clean).DefaultIfEmpty("unknown")];
            }

            foreach (var user in statements.Keys.ToList())
            {
                var own = now.FindAll(client => client.User == user);
                var begun = own.FindAll(client => !before.Exists(client.RunsSameStatement));
                statements[user] += begun.Count > 0 ? 1 : 0;
                if (!isStrict && HasHadItsTurn(user, own, statements[user]))
                {
                    statements.Remove(user);
                }
            }

            before = now;
        }

        return null;
    }

    private bool HasHadItsTurn(string user, List<Client> connections, int statements)
    {
        var isPrivileged = exemptions.Includes(user) == true;
        if (isPrivileged && exemptions.IsComplete)
        {
            return false;
        }

        if (connections.Count == 0 || statements >= StatementsOfTransaction)
        {
            return true;
        }

        return !isPrivileged && statements > 0 && connections.TrueForAll(client => client.IsIdle);
    }

    // The position is read last, so that it includes every statement that the list shows as ended.
    private async Task<(List<Client> Clients, string Position)> LookAsync(CancellationToken cancellationToken)
    {
        var (isBusy, statement, position) = connection.Dialect.IsMariaDb
            ? ($"TIME_MS < {LongestPause.TotalMilliseconds:F0}", "QUERY_ID", "SELECT @@global.gtid_binlog_pos")
            : ("TIME <= 1", "0", connection.Dialect.BinlogStatus);
        var answer = await connection.ExecuteAsync(
            $"SELECT USER, CONCAT(ID, ':', {statement}), {isBusy}, COMMAND = 'Sleep' FROM information_schema.PROCESSLIST WHERE {ClientConnections.IsClient}; {position}",
            timeout,
            cancellationToken
        );
        var (list, log) = (answer.Tables[0], answer.Tables[1]);
        var clients = Enumerable
            .Range(0, list.Count)
            .Select(row => new Client(
                list.At(row, 0) ?? "",
                list.At(row, 1),
                list.At(row, 2) == "1",
                list.At(row, 3) == "1"
            ));
        return ([.. clients], log.Count == 0 ? "" : $"{log.At(0, 0)}:{log.FindAt(0, 1)}");
    }

    private sealed record Client(string User, string? Statement, bool IsBusy, bool IsIdle)
    {
        public bool RunsSameStatement(Client other) => Statement == other.Statement;
    }
}
