namespace Ham4Db.Agent.OpenGauss;

/// <summary>What differs between the releases of openGauss, 2.0 to 7.0, by their public source. Editions differ in their name only.</summary>
/// <param name="Edition">Such as <c>openGauss-lite</c>; empty where it is not known.</param>
/// <param name="Release">Such as <c>7.0.0-RC1</c>; empty where it is not known.</param>
internal sealed record OpenGaussDialect(string Edition, string Release)
{
    // From a release on, until the next line.
    private static readonly (Version From, bool HasRecvLocations)[] Table =
    [
        (new(0, 0), false),
        (new(3, 0, 6), true),
        (new(3, 1), false),
        (new(6, 0), true),
    ];

    /// <summary>It has gs_get_recv_locations(), the only function that tells what was received from a source that is gone.</summary>
    public bool HasRecvLocations =>
        Version.TryParse(Release.Split('-')[0], out var version)
        && Release != "6.0.0-RC1"
        && Table.Last(line => line.From <= version).HasRecvLocations;

    /// <summary>For people.</summary>
    public string Name =>
        $"{(Edition.Length > 0 ? Edition : "unknown edition")}, received log by {(HasRecvLocations ? "gs_get_recv_locations" : "gs_ctl query -L")}";

    /// <summary>Reads <c>gsql (openGauss-lite 6.0.2 build 585be54d) compiled at ...</c>; in <c>(openGauss) 9.2.4</c> the number is PostgreSQL's.</summary>
    public static OpenGaussDialect Parse(string text) =>
        text.Split('(', ')') is [_, var inside, ..]
        && inside.Split(' ') is [var edition, var release, ..]
        && edition.StartsWith("openGauss", StringComparison.OrdinalIgnoreCase)
            ? new(edition, release)
            : new("", "");
}
