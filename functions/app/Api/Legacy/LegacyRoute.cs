namespace Ham4Db.Functions.Api;

/// <summary>One path of the older interfaces.</summary>
/// <param name="Path">Path below <c>/api/</c>; every path also exists with the engine's name before it.</param>
/// <param name="Changes">It changes something: it may be posted, it is refused to other sites' pages and where the configuration says read-only.</param>
/// <param name="RunAsync">What it does.</param>
internal sealed record LegacyRoute(string Path, bool Changes, Func<LegacyCall, Task<LegacyAnswer>> RunAsync)
{
    /// <summary>Ends a path about one instance.</summary>
    public const string One = "/{host}/{port}";

    /// <summary>Ends a path about an instance and its new source.</summary>
    public const string Below = One + "/{belowHost}/{belowPort}";

    /// <summary>Ends a path of the first Ham4DB about one instance.</summary>
    public const string InCluster = "/{clusterId}" + One;

    private static readonly string[] Reads = ["GET", "HEAD"];
    private static readonly string[] ChangesByVerb = ["GET", "POST"];

    /// <summary>A further HTTP method of Ham4DB's; null for none.</summary>
    public string? Verb { get; init; }

    /// <summary>Its query has a list of instances, and so may be long.</summary>
    public bool TakesList { get; init; }

    /// <summary>It is the heartbeat of an agent.</summary>
    public bool IsReport { get; init; }

    /// <summary>The HTTP methods that it answers.</summary>
    public IReadOnlyList<string> Methods =>
        !Changes ? Reads
        : Verb is null ? ChangesByVerb
        : [.. ChangesByVerb, Verb];

    /// <summary>A path that changes nothing.</summary>
    public static LegacyRoute Read(string path, Func<LegacyCall, Task<LegacyAnswer>> run) =>
        new(path, Changes: false, run);

    /// <summary>A path that changes something.</summary>
    public static LegacyRoute Change(string path, Func<LegacyCall, Task<LegacyAnswer>> run) =>
        new(path, Changes: true, run);
}
