using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;
using MySqlConnector;

namespace Ham4Db.Agent.MySql;

/// <summary>Clones into a separate directory, because a clone in place deletes the server's data before it copies anything.</summary>
internal sealed class ClonePlugin(DatabaseOptions options, MySqlServer server, TimeProvider time) : ICopyMethod
{
    public async Task CopyAsync(
        ActRequest request,
        string folder,
        IActionProgress progress,
        CancellationToken cancellationToken
    )
    {
        var donor = $"{Quote(server.User)}@{Quote(request.SourceHost)}:{request.SourcePort}";
        string[] statements =
        [
            "SET SESSION sql_mode = ''",
            $"SET GLOBAL clone_valid_donor_list = {Quote($"{request.SourceHost}:{request.SourcePort}")}",
            $"CLONE INSTANCE FROM {donor} IDENTIFIED BY {Quote(options.MySql.Password)} DATA DIRECTORY = {Quote(folder)}",
        ];
        try
        {
            await server.QueryAsync(string.Join("; ", statements), options.BuildTimeout, cancellationToken);
        }
        catch (ActionFailedException e)
            when (e.InnerException
                    is MySqlException { ErrorCode: MySqlErrorCode.UnknownSystemVariable or MySqlErrorCode.ParseError }
            )
        {
            // A syntax error would quote the password.
            throw new ActionFailedException(
                "The server needs MySQL 8.0.17 or later with plugin-load-add=mysql_clone.so.",
                e
            );
        }
    }

    // The backup is prepared already. Its auto.cnf would give the server the UUID of another one.
    public Task PrepareAsync(string folder, IActionProgress progress, CancellationToken cancellationToken)
    {
        File.Delete(Path.Combine(folder, "auto.cnf"));
        return Task.CompletedTask;
    }

    public async Task AbortAsync(CancellationToken cancellationToken)
    {
        var search =
            $"SELECT ID FROM information_schema.PROCESSLIST WHERE USER = {Quote(server.User)} AND INFO LIKE 'CLONE INSTANCE%'";
        var started = time.GetTimestamp();
        while (server.IsRunning)
        {
            var clones = await server.QueryAsync(search, cancellationToken);
            if (clones.Count == 0)
            {
                return;
            }
            if (time.GetElapsedTime(started) > options.ActionTimeout)
            {
                throw new ActionFailedException("An earlier clone is still running.");
            }
            try
            {
                await server.QueryAsync($"KILL {clones[0][0]}", cancellationToken);
            }
            catch (ActionFailedException e)
                when (e.InnerException is MySqlException { ErrorCode: MySqlErrorCode.NoSuchThread })
            {
                // It has just ended.
            }
            await Task.Delay(TimeSpan.FromMilliseconds(200), time, cancellationToken);
        }
    }

    // The server started with a new UUID.
    public async Task<bool> HasWrittenAsync(CancellationToken cancellationToken) =>
        await server.QueryAsync("SELECT LOCATE(@@server_uuid, @@global.gtid_executed)", cancellationToken)
            is not [["0"]];

    public async Task ConfigureAsync(bool isRestored, CancellationToken cancellationToken)
    {
        // The plugin creates such tables empty.
        var others = MySqlReplacement
            .UserFiles(options.DataFolder)
            .Where(file => Path.GetExtension(file) is ".MYD" or ".CSV" or ".ARZ");
        if (isRestored)
        {
            await EnsurePositionAsync(cancellationToken);
        }
        else if (others.FirstOrDefault() is { } table)
        {
            throw new ActionFailedException(
                $"The clone plugin copies only InnoDB tables, and the donor has {Path.GetRelativePath(options.DataFolder, table)}."
            );
        }
        // The copy has the donor's channels without their relay logs.
        var version = (await server.QueryAsync("SELECT @@version", cancellationToken))[0][0];
        var word = Version.Parse(version.Split('-')[0]) < new Version(8, 0, 22) ? "SLAVE" : "REPLICA";
        await server.QueryAsync($"STOP {word}; RESET {word} ALL", options.ActionTimeout, cancellationToken);
    }

    private static string Quote(string text) => $"'{MySqlHelper.EscapeString(text)}'";

    // A server that knows fewer GTIDs than its data holds would apply those transactions twice.
    private async Task EnsurePositionAsync(CancellationToken cancellationToken)
    {
        var path = Path.Combine(options.DataFolder, "xtrabackup_binlog_info");
        var fields = File.Exists(path) ? (await File.ReadAllTextAsync(path, cancellationToken)).Split('\t', 3) : [];
        if (
            fields is [_, _, var gtids]
            && await server.QueryAsync(
                $"SELECT GTID_SUBSET({Quote(gtids.Trim())}, @@global.gtid_executed)",
                cancellationToken
            )
                is not [["1"]]
        )
        {
            throw new ActionFailedException(
                "The restored server lacks GTIDs that xtrabackup_binlog_info lists. Restore the backup manually, set gtid_purged, and attach the server."
            );
        }
    }
}
