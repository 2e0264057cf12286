using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Topologies;

/// <summary>The data of a server as it was at one moment, to bring it back with.</summary>
public sealed class DataCopy
{
    private readonly string _data;

    private DataCopy(string data) => _data = data;

    /// <inheritdoc cref="TakeAsync(string, Action, Action, CancellationToken)"/>
    public static Task<DataCopy> TakeAsync(DatabaseServer server, CancellationToken cancellationToken) =>
        TakeAsync(
            Path.Combine(Path.GetDirectoryName(server.SocketPath)!, "data"),
            server.Hang,
            server.Resume,
            cancellationToken
        );

    /// <inheritdoc cref="TakeAsync(string, Action, Action, CancellationToken)"/>
    public static Task<DataCopy> TakeAsync(PostgreSqlNode server, CancellationToken cancellationToken) =>
        TakeAsync(server.DataFolder, server.Hang, server.Resume, cancellationToken);

    /// <summary>Copies it while the server stands still for a moment, so that the copy is what a disk would hold after a crash.</summary>
    public static async Task<DataCopy> TakeAsync(
        string data,
        Action hang,
        Action resume,
        CancellationToken cancellationToken
    )
    {
        hang();
        try
        {
            await Shell.RunAsync("cp", ["-a", "--reflink=auto", data, data + ".copy"], cancellationToken);
        }
        finally
        {
            resume();
        }

        return new DataCopy(data);
    }

    /// <summary>Gives it to the server, which does not run.</summary>
    public void Restore()
    {
        Directory.Delete(_data, recursive: true);
        Directory.Move(_data + ".copy", _data);
    }
}
