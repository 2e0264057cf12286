using Ham4Db.Core.Health;
using Ham4Db.Core.Model;

namespace Ham4Db.Core.Planning;

/// <summary>Decides which clients stand in the way of a switchover. Pure.</summary>
public static class ActivityRules
{
    private const int MostLines = 8;

    /// <summary>The clients of the old primary that a switchover would harm, or that would harm it; failures first.</summary>
    public static IReadOnlyList<CheckLine> OfPrimary(InstanceKey key, ServerActivity activity, TimeSpan budget)
    {
        var lines = activity
            .Clients.OrderByDescending(AgeOf)
            .Select(client => Judge(key, client, budget))
            .OfType<CheckLine>()
            .OrderByDescending(line => line.Status)
            .Take(MostLines)
            .ToList();
        if (lines.Count == 0)
        {
            var quiet = $"No transaction or statement on {key} is older than the budget.";
            lines.Add(new(CheckTopic.Transactions, CheckStatus.Pass, quiet, "", key));
        }

        if (activity.Clients.Any(client => client.IgnoresReadOnly is null))
        {
            var unknown = $"The manager cannot read which clients of {key} can write in read-only mode.";
            lines.Add(new(CheckTopic.Writers, CheckStatus.Warn, unknown, "Grant it SELECT ON mysql.*.", key));
        }

        return lines;
    }

    /// <summary>The clients of the candidate that may hold up its replication.</summary>
    public static IEnumerable<CheckLine> OfCandidate(InstanceKey key, ServerActivity activity, TimeSpan budget) =>
        activity
            .Clients.Where(client => client.HoldsTableLock || AgeOf(client) > budget)
            .Take(MostLines)
            .Select(client => new CheckLine(
                CheckTopic.Transactions,
                CheckStatus.Warn,
                $"{Describe(key, client)} It is killed if replication does not catch up.",
                "",
                key
            ));

    /// <summary>Who a client is, and how long it has been busy, as a sentence.</summary>
    public static string Describe(InstanceKey key, ClientActivity client) =>
        $"Connection {client.Id} of {client.Account} on {key} has been running for {AgeOf(client).TotalSeconds:F0} s.";

    private static TimeSpan AgeOf(ClientActivity client) =>
        client.TransactionAge > client.StatementAge ? client.TransactionAge : client.StatementAge;

    private static CheckLine? Judge(InstanceKey key, ClientActivity client, TimeSpan budget)
    {
        if (FindHarm(client, budget) is { } harm)
        {
            var description = $"{Describe(key, client)} {harm} Wait for it, or kill it.";
            return new(CheckTopic.Transactions, CheckStatus.Fail, description, "", key);
        }

        // The agent needs that privilege to stop its server, and keeps an idle session.
        var isIdleAgent =
            client is { IsWriting: false, WriteTransaction.Length: 0 }
            && client.Account.StartsWith("ham4db_agent", StringComparison.Ordinal);
        if (isIdleAgent)
        {
            return null;
        }

        if (client.IgnoresReadOnly == true)
        {
            var privileged = $"Connection {client.Id} of {client.Account} can write on {key} in read-only mode.";
            return client.IsWriting || client.WriteTransaction.Length > 0
                ? new(CheckTopic.Writers, CheckStatus.Fail, $"{privileged} Stop that client first.", "", key)
                : new(CheckTopic.Writers, CheckStatus.Warn, privileged, "", key);
        }

        var interrupted = $"{Describe(key, client)} The switchover interrupts it.";
        return AgeOf(client) > budget ? new(CheckTopic.Transactions, CheckStatus.Warn, interrupted, "", key) : null;
    }

    private static string? FindHarm(ClientActivity client, TimeSpan budget) =>
        client switch
        {
            _ when client.RollbackTime > budget / 2 =>
                $"The rollback of its {client.RowsToUndo} rows could outlast the budget.",
            { IsWriting: true } when client.StatementAge > budget => "It is a long write, whose work would be lost.",
            { HoldsTableLock: true } when AgeOf(client) > budget => "It holds a table lock.",
            _ => null,
        };
}
