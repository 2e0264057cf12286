using System.Globalization;
using System.Net;
using Grpc.Core;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Parsing;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.OpenGauss;

/// <summary>Limits the sources of a standby with openGauss's disable_conn().</summary>
internal sealed class ConnectionLock(DatabasePrograms programs, OpenGaussLook look, LocalSession session)
{
    private const string Polling = "polling_connection";
    private const string Specify = "specify_connection";
    private const string Prohibit = "prohibit_connection";
    private const string ModeQuery = "SELECT disconn_mode FROM read_disable_conn_file()";

    // The server creates it at the first call and never removes it.
    private string LockFile => Path.Combine(programs.DataFolder, "disable_conn_file");

    public static Refusal? Check(ActRequest request) =>
        request switch
        {
            { ConnectionMode: ConnectionMode.ConnectionPolling or ConnectionMode.ConnectionProhibit } => null,
            { ConnectionMode: ConnectionMode.ConnectionSpecify, SourceHost.Length: > 0, SourcePort: > 0 } => null,
            _ => new(
                StatusCode.InvalidArgument,
                $"{request.Action} needs 'connection_mode', and for CONNECTION_SPECIFY also 'source_host' and 'source_port'."
            ),
        };

    /// <summary>The mode in effect. After a restart the server reports polling until it has reached a primary.</summary>
    public async Task<ConnectionMode> ReadAsync(CancellationToken cancellationToken)
    {
        if (!File.Exists(LockFile))
        {
            return ConnectionMode.ConnectionPolling;
        }

        try
        {
            var answer = await session.QueryAsync(Postmaster.Read(programs.DataFolder), ModeQuery, cancellationToken);
            return ModeOf(answer is [{ Rows: [[var mode]] }] ? mode : await SqlAsync(ModeQuery, cancellationToken));
        }
        catch (Exception e) when (e is TimeoutException or ActionFailedException)
        {
            return ConnectionMode.ConnectionUnknown;
        }
    }

    /// <exception cref="ActionFailedException">The server refused the mode, or does not confirm it.</exception>
    public async Task SetAsync(ActRequest request, CancellationToken cancellationToken)
    {
        if (request.ConnectionMode == ConnectionMode.ConnectionPolling)
        {
            await ReleaseAsync(cancellationToken);
        }
        else if (request.ConnectionMode == ConnectionMode.ConnectionProhibit)
        {
            await CallAsync(Prohibit, "", 0, cancellationToken);
        }
        else
        {
            var (host, port) = await FindChannelAsync(request.SourceHost, request.SourcePort, cancellationToken);
            await CallAsync(Specify, host, port, cancellationToken);
        }
    }

    /// <summary>Lets a running server connect to any source.</summary>
    public Task ReleaseAsync(CancellationToken cancellationToken) =>
        File.Exists(LockFile) ? CallAsync(Polling, "", 0, cancellationToken) : Task.CompletedTask;

    /// <summary>Lets the server connect to any source after its next start.</summary>
    public void Remove()
    {
        if (File.Exists(LockFile))
        {
            File.Delete(LockFile);
        }
    }

    private static ConnectionMode ModeOf(string text) =>
        text switch
        {
            Polling => ConnectionMode.ConnectionPolling,
            Specify => ConnectionMode.ConnectionSpecify,
            Prohibit => ConnectionMode.ConnectionProhibit,
            _ => ConnectionMode.ConnectionUnknown,
        };

    private async Task CallAsync(string mode, string host, int port, CancellationToken cancellationToken)
    {
        await SqlAsync($"SELECT disable_conn('{mode}', '{host}', {port})", cancellationToken);
        var actual = await SqlAsync(ModeQuery, cancellationToken);
        if (actual != mode)
        {
            throw new ActionFailedException($"After disable_conn('{mode}') the instance reports '{actual}'.");
        }
    }

    // The server compares the lock with its replconninfo, which names the source's replication port.
    private async Task<(string Host, int Port)> FindChannelAsync(
        string host,
        int databasePort,
        CancellationToken cancellationToken
    )
    {
        var settings = await SqlAsync(
            "SELECT setting FROM pg_settings WHERE name LIKE 'replconninfo%'",
            cancellationToken
        );
        var address = IPAddress.TryParse(host, out var parsed) ? parsed : null;
        var channels = settings
            .Split('\n')
            .Select(RemoteEndOf)
            .Where(end => IPAddress.TryParse(end.Host, out var remote) && remote.Equals(address))
            .ToList();
        if (channels.Count > 1)
        {
            channels.RemoveAll(end => end.Port != databasePort && end.Port != databasePort + 1);
        }

        return channels is [{ Port: > 0 } only] && only.Host.All(c => char.IsAsciiHexDigit(c) || c is '.' or ':')
            ? only
            : throw new ActionFailedException($"Exactly one replconninfo must lead to {host}:{databasePort}.");
    }

    private static (string Host, int Port) RemoteEndOf(string setting)
    {
        var values = ConnInfoParser.Parse(setting).ToLookup(pair => pair.Key, pair => pair.Value);
        _ = int.TryParse(values["remoteport"].FirstOrDefault(), CultureInfo.InvariantCulture, out var port);
        return (values["remotehost"].FirstOrDefault(""), port);
    }

    private async Task<string> SqlAsync(string sql, CancellationToken cancellationToken)
    {
        var arguments = look.SqlArguments(Postmaster.Read(programs.DataFolder), sql);
        var result = await programs.QueryAsync("gsql", arguments, cancellationToken);
        return result.Succeeded
            ? result.Output.Trim()
            : throw new ActionFailedException("gsql", result) { MayStillHappen = result.TimedOut };
    }
}
