using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Publishing;

/// <summary>The series about Ham4Db's own managers and agents.</summary>
internal sealed class PartGauges(
    AgentDirectory agents,
    ManagerHeartbeats managers,
    ServiceMetrics metrics,
    TimeProvider time
)
{
    private readonly DualExportGauge _managers = metrics.Gauge(
        "ham4db_managers",
        "Managers that are running, or missing without having stopped.",
        "state"
    );

    private readonly DualExportGauge _agents = metrics.Gauge(
        "ham4db_agents",
        "Agents, by whether they are live or lost.",
        "state"
    );

    public async Task UpdateAsync(CancellationToken cancellationToken)
    {
        await agents.RefreshAsync(cancellationToken);
        var now = time.GetUtcNow();
        var known = agents.Known;
        var live = known.Count(agent => AgentFreshness.StateOf(agent, now) == AgentState.Live);
        Set(_agents, [("live", live), ("lost", known.Count - live)]);
        Set(_managers, [("running", Math.Max(1, managers.Living.Count)), ("missing", managers.Missing.Count)]);
    }

    private static void Set(DualExportGauge gauge, (string State, int Count)[] counts) =>
        gauge.Replace(counts, count => [count.State], count => count.Count);
}
