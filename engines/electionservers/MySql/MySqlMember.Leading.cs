using System.Data.Common;
using Ham4Db.Core.Determinism;

namespace Ham4Db.ElectionServers.MySql;

// This part makes the server a primary.
public sealed partial class MySqlMember
{
    private static readonly TimeSpan CommitWait = TimeSpan.FromMilliseconds(200);

    // A commit of the agent's own that waits for replicas. Its result is false if it has failed.
    private Task<bool>? _commit;

    /// <inheritdoc/>
    public async Task LeadAsync(TermRecord record)
    {
        var state = await ReadStateAsync();
        var account = LinkAccounts.OfFollowers(record.Term);
        Current.HasActed = true;
        _commit = null;
        await Current.Links.CutAllButAsync(account);
        if (state.Channel is not null)
        {
            await StopChannelAsync();
            await _session.ExecuteAsync($"RESET {Words.Replica} ALL");
        }

        // A marker that waited would block the copy that rebuilds the only follower. In a renewal, it has to wait.
        var lacksMarker = Current.Positions.Of(state.Written).Term < record.Term;
        if (lacksMarker && !state.IsLeading)
        {
            var marker = await BeginCommitAsync(Current.Positions.Marker(record.Term));
            if (!await marker.WaitAsync(TimeSpan.FromSeconds(options.TimeoutSeconds)))
            {
                throw new IOException($"The marker of term {record.Term} could not be written.");
            }
        }

        await WaitForReplicasAsync(record.Rules.Acknowledgments);
        if (lacksMarker && state.IsLeading)
        {
            _commit = await BeginCommitAsync(Current.Positions.Marker(record.Term));
        }

        await Current.Links.AdmitAsync(account);
    }

    /// <inheritdoc/>
    public async Task<bool> IsReplicatedAsync(TermRecord record)
    {
        if (_commit is null)
        {
            var clients = await _session.QueryRowAsync($"SHOW GLOBAL STATUS LIKE '{Words.SourcePlugin}_clients'");
            if (clients.Number("Value") < record.Rules.Acknowledgments)
            {
                return false;
            }

            var lacksMarker = Current.Positions.Of((await ReadStateAsync()).Written).Term < record.Term;
            _commit = await BeginCommitAsync(
                lacksMarker ? Current.Positions.Marker(record.Term) : GtidPositions.EmptyChange()
            );
        }

        if (!await _commit.EndsWithinAsync(CommitWait, TimeProvider.System))
        {
            return false;
        }

        var hasSucceeded = await _commit;
        _commit = null;
        return hasSucceeded && (await ReadStateAsync()).IsLeading;
    }

    /// <inheritdoc/>
    public Task OpenAsync(TermRecord record) =>
        _session.ExecuteAsync(
            $"SET GLOBAL read_only = OFF{(options.RunsEvents ? "; SET GLOBAL event_scheduler = ON" : "")}"
        );

    /// <inheritdoc/>
    public Task PauseAsync(TermRecord record) => _session.ExecuteAsync($"SET GLOBAL {Words.ReadOnly} = ON");

    private static async Task<bool> CommitAsync(KeptSession session, string sql)
    {
        await using (session)
        {
            try
            {
                await session.ExecuteAsync(sql);
                return true;
            }
            catch (Exception e) when (e is DbException or IOException)
            {
                return false;
            }
        }
    }

    private async Task<Task<bool>> BeginCommitAsync(string sql)
    {
        var session = MySqlSessions.Waiting(options);
        await session.OpenAsync();
        try
        {
            // Running on the kept session, this also proves that the new one has reached the same process.
            await _session.ExecuteAsync(Words.IsMariaDb ? "DO 0" : "SET GLOBAL super_read_only = OFF");
        }
        catch
        {
            await session.DisposeAsync();
            throw;
        }

        return CommitAsync(session, sql);
    }

    private async Task WaitForReplicasAsync(int acknowledgments)
    {
        var plugin = Words.SourcePlugin;
        if (!Words.IsMariaDb)
        {
            var replica = plugin.EndsWith("source", StringComparison.Ordinal) ? "replica" : "slave";
            await _session.ExecuteAsync($"SET GLOBAL {plugin}_wait_for_{replica}_count = {acknowledgments}");
        }
        else if (acknowledgments > 1)
        {
            throw new InvalidOperationException("A MariaDB primary can wait for only one replica.");
        }

        await _session.ExecuteAsync($"SET GLOBAL {plugin}_timeout = {uint.MaxValue}; SET GLOBAL {plugin}_enabled = ON");
    }
}
