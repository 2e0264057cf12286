using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Api;

/// <summary>Settings that hold everywhere.</summary>
/// <param name="AreRecoveriesDisabled">Automatic recoveries are switched off everywhere.</param>
internal sealed record SettingsBody(bool? AreRecoveriesDisabled);

/// <summary>Settings that hold everywhere.</summary>
/// <param name="AreRecoveriesDisabled">Automatic recoveries are switched off everywhere.</param>
/// <param name="ChangedBy">Who changed that last; null for nobody.</param>
/// <param name="ChangedAt">When (UTC); null for never.</param>
internal sealed record SettingsView(bool AreRecoveriesDisabled, string? ChangedBy, DateTimeOffset? ChangedAt)
{
    public static SettingsView Of(GlobalSwitch value) =>
        value.By.Length == 0
            ? new(value.AreRecoveriesDisabled, null, null)
            : new(value.AreRecoveriesDisabled, value.By, value.At);
}

/// <summary>Settings of a cluster; what is left out stays as it is.</summary>
/// <param name="AreRecoveriesDisabled">Automatic recoveries of this cluster are switched off.</param>
/// <param name="Alias">Alias that is stronger than any other; empty ends that.</param>
internal sealed record ClusterSettingsBody(bool? AreRecoveriesDisabled, string? Alias);

/// <summary>The configuration of the process that answers.</summary>
/// <param name="Keys">Every key in force with its value as text; secrets are hidden.</param>
/// <param name="Notes">What was said when it was read: what is ignored, unknown or doubtful.</param>
internal sealed record ConfigurationView(
    IReadOnlyDictionary<string, string> Keys,
    IReadOnlyList<ConfigurationNote> Notes
)
{
    public static ConfigurationView Of(ConfigurationState state) => new(state.Options.Redacted(), state.Notes);
}
