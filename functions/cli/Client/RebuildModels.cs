using Ham4Db.Core.Rebuilding;

namespace Ham4Db.Cli.Client;

/// <summary>The answer to a request for a rebuild.</summary>
internal sealed record RebuildAnswerModel(RebuildPlanModel Plan, RebuildModel? Rebuild);

/// <summary>What a rebuild would do.</summary>
internal sealed record RebuildPlanModel(
    InstanceAddress Instance,
    IReadOnlyList<string> Steps,
    IReadOnlyList<string> Refusals,
    IReadOnlyList<string> Commands,
    bool NeedsConfirmation
);

/// <summary>A rebuild and its progress.</summary>
internal sealed record RebuildModel(
    string Uid,
    RebuildRequestModel Request,
    RebuildPhase Phase,
    string Progress,
    int? Percent,
    IReadOnlyList<string> Notes,
    string Error
)
{
    public string Status =>
        Phase switch
        {
            RebuildPhase.Ended => Error.Length == 0 ? "Succeeded" : "Failed",
            _ => $"{Phase}{(Percent is null ? "" : $" {Percent}%")}{(Progress.Length == 0 ? "" : $": {Progress}")}",
        };
}

/// <summary>What a rebuild was asked to do.</summary>
internal sealed record RebuildRequestModel(InstanceAddress Instance, RebuildMode Mode);
