using Ham4Db.Core.Model;
using Ham4Db.Engines.PostgreSql.Connections;

namespace Ham4Db.Engines.PostgreSql.Sessions;

/// <content>Standbys that were absent when their primary was replaced.</content>
internal sealed partial class PostgreSqlSession
{
    /// <inheritdoc/>
    /// <remarks>A standby cannot stream while its slot is missing. SQL offers no way to stop one that uses no slot.</remarks>
    public async Task TurnAwayReplicasAsync(IReadOnlyList<InstanceKey> replicas, CancellationToken cancellationToken)
    {
        var found = await standbys.FindAsync(replicas, cancellationToken);
        foreach (var (_, slot) in found.Where(standby => standby.Slot.Length > 0))
        {
            var idle =
                $"SELECT slot_name FROM pg_replication_slots WHERE slot_name = {SqlText.Literal(slot)} AND slot_type = 'physical' AND NOT active";
            await AskAsync(
                $"WITH idle AS MATERIALIZED ({idle}) SELECT pg_drop_replication_slot(slot_name)::text FROM idle",
                cancellationToken
            );
        }
    }
}
