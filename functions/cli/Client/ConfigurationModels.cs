namespace Ham4Db.Cli.Client;

/// <summary>The configuration of a service.</summary>
internal sealed record ConfigurationModel(
    IReadOnlyDictionary<string, string> Keys,
    IReadOnlyList<ConfigurationNoteModel> Notes
);

/// <summary>A remark about a configuration.</summary>
internal sealed record ConfigurationNoteModel(string Level, string Place, string Key, string Text);
