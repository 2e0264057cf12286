using System.Data.Common;

namespace Ham4Db.Storage;

/// <summary>Reads from the server that takes writes; where that one fails, from the one that replaces it.</summary>
internal sealed class SqlReader(SqlServers servers, SqlDialect dialect)
{
    // Between two rows too.
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(2.5);

    /// <summary>Runs statements that read.</summary>
    /// <param name="sql">The statements.</param>
    /// <param name="read">Takes the answer, and calls its last argument for each row: it gives the server more time.</param>
    /// <param name="ct">Gives up.</param>
    /// <exception cref="StoreUnavailableException">They could not be run.</exception>
    public async Task<T> ReadAsync<T>(
        SqlText sql,
        Func<SqlServer, DbDataReader, Action, Task<T>> read,
        CancellationToken ct
    )
    {
        ct.ThrowIfCancellationRequested();
        for (var isSecond = false; ; isSecond = true)
        {
            var server = await servers.CurrentAsync(ct);
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(ct);
            limit.CancelAfter(Silence);
            try
            {
                return await server.ReadAsync(
                    connection =>
                        RunAsync(connection, sql, reader => read(server, reader, () => limit.CancelAfter(Silence))),
                    limit.Token
                );
            }
            catch (Exception e) when (!ct.IsCancellationRequested && e is not InvalidDataException)
            {
                var fault = dialect.FaultOf(e);
                var isLost = fault is SqlFault.Server or SqlFault.ReadOnly;
                if (isLost)
                {
                    servers.Leave(server, fault);
                }
                if (!isLost || isSecond)
                {
                    throw servers.Unavailable(server.Host, e);
                }
            }
        }
    }

    private async Task<T> RunAsync<T>(DbConnection connection, SqlText sql, Func<DbDataReader, Task<T>> read)
    {
        // Whoever was the primary and follows another now would answer with what is old.
        await using var command = sql.On(connection, dialect.BeforeRead);
        await using var reader = await command.ExecuteReaderAsync();
        if (!await reader.ReadAsync() || !SqlDialect.IsOff(reader.GetValue(0)))
        {
            throw new ReadOnlyServerException();
        }
        await reader.NextResultAsync();
        return await read(reader);
    }
}
