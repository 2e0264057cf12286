using Ham4Db.Core.Health;

namespace Ham4Db.Functions.Api;

/// <summary>A request to pause a cluster, or to change the terms of its pause.</summary>
/// <param name="Reason">Why, in at most 200 characters.</param>
/// <param name="Duration">How long it is expected to last, such as 30m; 1h by default. After that it raises alerts.</param>
/// <param name="HoldApplications">The routers let no application through.</param>
/// <param name="Force">Pause even while Ham4Db is changing the cluster.</param>
internal sealed record PauseBody(
    string? Reason = null,
    string? Duration = null,
    bool? HoldApplications = null,
    bool? Force = null
);

/// <summary>A pause that has begun.</summary>
/// <param name="Pause">The pause.</param>
/// <param name="Warnings">Why some agents lack it. They get it when they return.</param>
internal sealed record PauseView(PauseNotice Pause, IReadOnlyList<string> Warnings);

/// <summary>A request to end a pause.</summary>
/// <param name="Force">End it although something has diverged, which Ham4Db then treats as a failure.</param>
internal sealed record ResumeBody(bool? Force = null);

/// <summary>The end of a pause.</summary>
/// <param name="WasPaused">The cluster was paused.</param>
/// <param name="Divergence">What has diverged during the pause.</param>
internal sealed record ResumeView(bool WasPaused, IReadOnlyList<string> Divergence);

/// <summary>A request to end a pause with the data of one host.</summary>
/// <param name="From">That host.</param>
/// <param name="Without">Hosts that are gone for good, and are removed.</param>
/// <param name="Confirm">The data of the other hosts may be replaced.</param>
/// <param name="PoweredOff">The hosts that are left out are known to be off.</param>
internal sealed record ResumeFromBody(
    string? From = null,
    IReadOnlyList<string>? Without = null,
    bool? Confirm = null,
    bool? PoweredOff = null
);

/// <summary>What it would mean to end a pause with the data of one host.</summary>
/// <param name="Losses">What each other host loses.</param>
/// <param name="Steps">The steps.</param>
/// <param name="Notes">What the operator should know.</param>
/// <param name="Refusals">Why it cannot start.</param>
/// <param name="NeedsConfirmation">False if an earlier request is only continued.</param>
internal sealed record ResumePlanView(
    IReadOnlyList<string> Losses,
    IReadOnlyList<string> Steps,
    IReadOnlyList<string> Notes,
    IReadOnlyList<string> Refusals,
    bool NeedsConfirmation
);
