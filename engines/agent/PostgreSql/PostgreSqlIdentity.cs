using System.Globalization;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;

namespace Ham4Db.Agent.PostgreSql;

/// <summary>Reads the identity of a PostgreSQL data directory.</summary>
internal sealed class PostgreSqlIdentity(AgentOptions options, DatabasePrograms programs)
{
    private const string Start = "SELECT (extract(epoch FROM pg_postmaster_start_time()) * 1000000)::bigint";

    public async Task<DataIdentity> ReadAsync(CancellationToken cancellationToken)
    {
        var identifier = ControlFile.Read(programs.DataFolder)?.SystemIdentifier.ToString(CultureInfo.InvariantCulture);
        var postmaster = Postmaster.Read(programs.DataFolder);
        return postmaster.Process.Alive
            ? new(identifier ?? "", postmaster.Port, await ReadStartAsync(cancellationToken))
            : new(identifier ?? "", await ReadPortAsync(cancellationToken), null);
    }

    private Task<long?> ReadStartAsync(CancellationToken cancellationToken) =>
        ReadNumberAsync("psql", new PostgreSqlServer(options, programs).SqlArguments(Start), cancellationToken);

    // The port may be set only on the command line of the last start.
    private async Task<int?> ReadPortAsync(CancellationToken cancellationToken)
    {
        var configuration = new ServerConfiguration(options.Database, options.StateFolder);
        string[] arguments = ["-C", "port", "-D", programs.DataFolder, .. configuration.StartOptions];
        return (int?)await ReadNumberAsync("postgres", arguments, cancellationToken);
    }

    private async Task<long?> ReadNumberAsync(string program, string[] arguments, CancellationToken cancellationToken)
    {
        var result = await programs.QueryAsync(program, arguments, cancellationToken);
        return result.Succeeded && long.TryParse(result.Output, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;
    }
}
