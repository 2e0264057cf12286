namespace Ham4Db.Functions.Api;

/// <summary>A change of the settings of a cluster's servers.</summary>
/// <param name="Set">The new values by name.</param>
/// <param name="Unset">The settings that return to each server's own value.</param>
/// <param name="AddRules">PostgreSQL: the lines to add to pg_hba.conf.</param>
/// <param name="RemoveRules">PostgreSQL: the lines to remove, as they were added.</param>
internal sealed record ServerSettingsBody(
    IReadOnlyDictionary<string, string?>? Set = null,
    IReadOnlyList<string?>? Unset = null,
    IReadOnlyList<string?>? AddRules = null,
    IReadOnlyList<string?>? RemoveRules = null
);

/// <summary>What has been chosen for every server of a cluster.</summary>
/// <param name="Settings">The settings, by name.</param>
/// <param name="AccessRules">PostgreSQL: the lines that precede the own ones of each pg_hba.conf.</param>
/// <param name="Outdated">The hosts that have missed a change. The next change updates them.</param>
internal sealed record ServerSettingsView(
    IReadOnlyList<ServerSettingView> Settings,
    IReadOnlyList<string> AccessRules,
    IReadOnlyList<string> Outdated
);

/// <summary>A chosen setting.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Value">Its value, as it was given.</param>
/// <param name="AwaitsRestartOn">The hosts whose servers still run with another value.</param>
internal sealed record ServerSettingView(string Name, string Value, IReadOnlyList<string> AwaitsRestartOn);

/// <summary>The plan or progress of a change of settings.</summary>
/// <param name="State">Its state.</param>
/// <param name="Differences">What changes, a line each.</param>
/// <param name="Steps">Its steps; none if every server has these settings.</param>
/// <param name="Completed">The number of steps that have ended.</param>
/// <param name="Message">What it waits for, or how it has failed.</param>
internal sealed record SettingsChangeView(
    SetupState State,
    IReadOnlyList<string> Differences,
    IReadOnlyList<string> Steps,
    int Completed,
    string Message
)
{
    internal static SettingsChangeView Of(SettingsChange change) =>
        new(
            change.State,
            change.Differences,
            [.. change.Steps.Select(step => step.Description)],
            change.Completed,
            change.Message
        );
}
