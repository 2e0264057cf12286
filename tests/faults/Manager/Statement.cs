using System.Text.Json;

namespace Ham4Db.Faults.Tests.Manager;

/// <summary>What one manager says about a cluster at one moment.</summary>
/// <param name="Primary">The host of its primary; empty for none.</param>
/// <param name="IsRecovering">A recovery is running.</param>
/// <param name="Findings">What is wrong, each with its instance.</param>
/// <param name="Reasons">Why nothing is done about it, in the product's words.</param>
internal sealed record Statement(
    string Primary,
    bool IsRecovering,
    IReadOnlyList<string> Findings,
    IReadOnlyList<string> Reasons
)
{
    private const string UnfencedWords = "may still accept writes";

    /// <summary>Its verdict is healthy, or it shows no finding, no problem and no recovery.</summary>
    public bool IsHealthy { get; init; }

    /// <summary>The reasons of its verdict, as JSON.</summary>
    public string Verdict { get; init; } = "";

    /// <summary>The codes of what the cluster lacks to be protected.</summary>
    public IReadOnlyList<string> Lacks { get; init; } = [];

    /// <summary>It warns that a former primary may still accept writes.</summary>
    public bool WarnsOfUnfenced { get; init; }

    /// <summary>Hosts for which it shows a problem. A downtime or a warning about the topology is none.</summary>
    public IReadOnlyList<string> Troubled { get; init; } = [];

    /// <summary>Hosts that it shows with transactions of their own, or with an older state than their replicas.</summary>
    public IReadOnlyList<string> Diverged { get; init; } = [];

    /// <param name="detail">The answer of <c>/api/v2/clusters/{cluster}</c>.</param>
    public static Statement Of(JsonElement detail)
    {
        var cluster = detail.GetProperty("cluster");
        var state = detail.GetProperty("state");
        var isRecovering = cluster.GetProperty("isRecovering").GetBoolean();
        List<string> findings = [.. cluster.Items("findings").SelectMany(Describe)];
        var showsNothing =
            !isRecovering
            && findings.Count == 0
            && cluster.GetProperty("instancesWithProblems").GetInt32() == 0
            && !cluster.GetProperty("isStale").GetBoolean();
        return new Statement(cluster.Host("primary"), isRecovering, findings, [.. ReasonsOf(cluster, state).Distinct()])
        {
            IsHealthy = cluster.Child("health").Text("state") == "healthy" || showsNothing,
            Verdict = cluster.Child("health").Text("reasons"),
            WarnsOfUnfenced = cluster.Text("findings").Contains(UnfencedWords, StringComparison.Ordinal),
            Lacks = [.. cluster.Child("protection").Items("lacks").Select(lack => lack.Text("code"))],
            Troubled = [.. TroubledOf(detail).Distinct().Order()],
            Diverged = [.. DivergedOf(detail).Distinct().Order()],
        };
    }

    public override string ToString()
    {
        string[] parts =
        [
            $"primary {(Primary.Length > 0 ? Primary : "none")}",
            IsHealthy ? "healthy" : "",
            IsRecovering ? "recovering" : "",
            WarnsOfUnfenced ? $"a former primary {UnfencedWords}" : "",
            Verdict.Contains("\"drift\"", StringComparison.Ordinal) ? "drift" : "",
            .. Findings,
            Troubled.Count > 0 ? $"problems on {string.Join(' ', Troubled)}" : "",
            Diverged.Count > 0 ? $"diverged {string.Join(' ', Diverged)}" : "",
            Lacks.Count > 0 ? $"lacks {string.Join(' ', Lacks)}" : "",
            .. Reasons.Select(reason => $"[{reason}]"),
        ];
        return string.Join("; ", parts.Where(part => part.Length > 0));
    }

    private static IEnumerable<string> ReasonsOf(JsonElement cluster, JsonElement state)
    {
        var answers = cluster.Items("answers").ToList();
        var reasons = answers.Select(answer => answer.Text("reason")).Append(state.Child("block").Text("reason"));
        // A refused plan is a failed recovery, and its errors are the reason while the finding lasts.
        var last = state.Child("lastRecovery");
        if (answers.Count > 0 && last.Text("status") == "failed")
        {
            reasons = reasons.Concat(last.Items("errors").Select(error => error.ToString()));
        }
        return reasons.Where(reason => reason.Length > 0);
    }

    private static IEnumerable<string> TroubledOf(JsonElement detail)
    {
        var members = detail
            .Items("members")
            .Where(member => member.Items("problems").Any() || member.Text("lastCheckError").Length > 0);
        var findings = detail.Child("cluster").Items("findings").Where(finding => finding.Text("code") != "noProblem");
        return members
            .Concat(detail.Child("state").Items("demoted"))
            .Select(instance => instance.Host("key"))
            .Concat(findings.Select(finding => finding.Host("instance")))
            .Concat(DivergedOf(detail));
    }

    private static IEnumerable<string> DivergedOf(JsonElement detail)
    {
        var errant = detail.Items("members").Where(member => member.Text("errantGtidSet").Length > 0);
        var outdated = detail
            .Child("cluster")
            .Items("findings")
            .Where(finding => finding.Text("code") == "outdatedPrimary");
        return errant.Select(member => member.Host("key")).Concat(outdated.Select(finding => finding.Host("instance")));
    }

    private static IEnumerable<string> Describe(JsonElement finding)
    {
        var instance = finding.Host("instance");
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
