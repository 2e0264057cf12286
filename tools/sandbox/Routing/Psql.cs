using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Topologies.Routing;

/// <summary>Runs a statement with PostgreSQL's own client, and so through libpq.</summary>
public static class Psql
{
    public static async Task<string> RunAsync(
        string uri,
        string password,
        string statement,
        CancellationToken cancellationToken
    )
    {
        var installation = await PostgreSqlInstallation.FindAsync(version: null, progress: null, cancellationToken);
        var output = await Shell.RunAsync(
            "env",
            [
                $"LD_LIBRARY_PATH={installation.LibraryPath}",
                $"PGPASSWORD={password}",
                Path.Combine(installation.BinFolder, "psql"),
                "-XAtxc",
                statement,
                uri,
            ],
            cancellationToken
        );
        return output.Trim();
    }
}
