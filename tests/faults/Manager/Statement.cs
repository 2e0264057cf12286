using System.Text.Json;

namespace Ham4Db.Faults.Tests.Manager;

/// <summary>What the product says of a cluster at one moment.</summary>
/// <param name="Primary">Its primary; empty for none.</param>
/// <param name="IsRecovering">A recovery runs.</param>
/// <param name="Findings">What is wrong, each with its instance.</param>
/// <param name="Reasons">Why nothing is done about it, in its words.</param>
internal sealed record Statement(
    string Primary,
    bool IsRecovering,
    IReadOnlyList<string> Findings,
    IReadOnlyList<string> Reasons
)
{
    /// <param name="cluster">An item of <c>/api/v2/clusters</c>.</param>
    public static Statement Of(JsonElement cluster) =>
        new(
            ManagerJson.Address(cluster.GetProperty("primary")),
            cluster.GetProperty("isRecovering").GetBoolean(),
            [.. cluster.Items("findings").SelectMany(Describe)],
            [
                .. cluster
                    .Items("answers")
                    .Where(answer => answer.Text("reason").Length > 0)
                    .Select(answer => $"{answer.Text("code")} {answer.Text("state")}: {answer.Text("reason")}"),
            ]
        );

    public override string ToString() =>
        $"primary {(Primary.Length > 0 ? Primary : "none")}{(IsRecovering ? ", recovering" : "")}{string.Concat(Findings.Select(f => $"; {f}"))}{string.Concat(Reasons.Select(r => $" [{r}]"))}";

    private static IEnumerable<string> Describe(JsonElement finding)
    {
        var instance = ManagerJson.Address(finding.GetProperty("instance"));
        if (finding.Text("code") is var code and not "noProblem")
        {
            yield return $"{code} {instance}";
        }
        foreach (var warning in finding.Items("warnings"))
        {
            yield return $"{warning.GetString()} {instance}";
        }
    }
}
