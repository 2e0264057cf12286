using System.Text.Json;

namespace Ham4Db.Faults.Tests.Manager;

/// <summary>What the product reports about a recovery.</summary>
/// <param name="Kind">As the API spells it.</param>
/// <param name="Failed">The host that lost its role.</param>
/// <param name="Successor">The host that took over; empty for none.</param>
/// <param name="Verdict">The loss verdict: none, possible or known; empty without a plan.</param>
/// <param name="Errors">Its errors, joined.</param>
internal sealed record RecoveryReport(string Kind, string Failed, string Successor, string Verdict, string Errors = "")
{
    public string Uid { get; init; } = "";

    /// <summary>succeeded, degraded or failed; empty for a build that does not tell.</summary>
    public string Result { get; init; } = "";

    public static RecoveryReport Of(JsonElement recovery) =>
        new(
            recovery.Text("kind"),
            recovery.Host("failed"),
            recovery.Host("successor"),
            recovery.Child("plan").Child("loss").Text("verdict"),
            string.Join(' ', recovery.Items("errors"))
        )
        {
            Uid = recovery.Text("uid"),
            Result = recovery.Text("result"),
        };

    public override string ToString() =>
        $"{Kind} of {Failed}, successor '{Successor}', loss '{Verdict}', errors '{Errors}'";
}
