using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.PostgreSql.Connections;
using Ham4Db.Engines.PostgreSql.Probing;
using Npgsql;

namespace Ham4Db.Engines.PostgreSql.Sessions;

/// <summary>Finds out how standbys show themselves at their source: their names, and the slots that they stream through (empty for none).</summary>
/// <param name="memoryOf">What was learnt of an instance.</param>
/// <param name="opener">Connects to those of which nothing was.</param>
internal sealed class StandbyLookup(Func<InstanceKey, InstanceMemory> memoryOf, ConnectionOpener opener)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    /// <summary>Looks them up. One that was never seen and does not answer is expected under its address.</summary>
    public async Task<IReadOnlyList<(string Name, string Slot)>> FindAsync(
        IReadOnlyList<InstanceKey> standbys,
        CancellationToken cancellationToken
    ) => await Task.WhenAll(standbys.Select(key => FindAsync(key, cancellationToken)));

    private async Task<(string Name, string Slot)> FindAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        if (memoryOf(key) is { StandbyName.Length: > 0 } known)
        {
            return (known.StandbyName, known.SlotName);
        }
        try
        {
            using var connection = await opener.OpenAsync(key, Patience, cancellationToken);
            var facts = new ServerFacts(
                (await connection.AskAsync(ProbeStatements.Server, Patience, cancellationToken))[0]
            );
            return (facts.StandbyName, facts.SlotName);
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or PostgresException)
        {
            return (key.ToString(), "");
        }
    }
}
