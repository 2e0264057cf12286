using System.Text.Json;
using Ham4Db.Simulator.Managers;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Judging;

/// <summary>What one manager says about the cluster, from <c>GET /api/v2/clusters</c>.</summary>
/// <param name="State">healthy, atRisk, degraded or down.</param>
/// <param name="Reasons">The descriptions of the verdict's reasons.</param>
/// <param name="Lacks">What it lacks to be protected.</param>
internal sealed record Verdict(
    string ClusterId,
    string Primary,
    int Members,
    string State,
    IReadOnlyList<string> Reasons,
    bool IsRecovering,
    IReadOnlyList<string> Lacks
)
{
    /// <summary>The codes of the verdict's reasons, on which the alert rules depend.</summary>
    public IReadOnlyList<string> Codes { get; private init; } = [];

    public bool SaysAllIsWorking => State is "healthy" or "atRisk";

    /// <summary>A server that has left the cluster can form another. The largest one counts.</summary>
    public static Verdict? Of(ApiResponse? response) =>
        response is { Status: 200 }
            ? JsonElement.Parse(response.Body).EnumerateArray().Select(Of).MaxBy(verdict => verdict.Members)
            : null;

    public bool Names(Server server) =>
        Reasons.Any(reason => reason.Contains($"{server.Host.Address}:", StringComparison.Ordinal));

    public override string ToString() => $"{State}{(Reasons.Count > 0 ? ": " : "")}{string.Join(' ', Reasons)}";

    private static Verdict Of(JsonElement cluster)
    {
        var health = cluster.GetProperty("health");
        return new(
            cluster.GetProperty("clusterId").GetString()!,
            cluster.Text("primary", "host"),
            cluster.GetProperty("instances").GetInt32(),
            health.GetProperty("state").GetString()!,
            Texts(health.GetProperty("reasons"), "description"),
            cluster.GetProperty("isRecovering").GetBoolean(),
            Texts(cluster.GetProperty("protection").GetProperty("lacks"), "code")
        )
        {
            Codes = Texts(health.GetProperty("reasons"), "code"),
        };
    }

    private static List<string> Texts(JsonElement list, string name) =>
        [.. list.EnumerateArray().Select(item => item.GetProperty(name).GetString()!)];
}

/// <summary>A recovery, from <c>GET /api/v2/recoveries</c>.</summary>
/// <param name="Loss">none, possible or known; empty without a plan.</param>
internal sealed record RecoveryReport(string Kind, string Result, string Successor, string Loss)
{
    /// <summary>The plan's words about the loss.</summary>
    public string LossText { get; private init; } = "";

    public static RecoveryReport Of(JsonElement recovery) =>
        new(
            recovery.Text("kind"),
            recovery.Text("result"),
            recovery.Text("successor", "host"),
            recovery.Text("plan", "loss", "verdict")
        )
        {
            LossText = recovery.Text("plan", "loss", "description"),
        };
}

/// <summary>What the managers say at the end of a round.</summary>
/// <param name="Detections">The codes of the failures that were detected, each of which raises an alert.</param>
internal sealed record Testimony(
    IReadOnlyList<Verdict> Verdicts,
    IReadOnlyList<RecoveryReport> Recoveries,
    IReadOnlyList<string> Detections
)
{
    public bool ReportsLoss => Recoveries.Any(recovery => recovery.Loss is "possible" or "known");

    public bool ClaimsLoss => Recoveries.Any(recovery => recovery is { Loss: "known", Successor.Length: > 0 });
}
