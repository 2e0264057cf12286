using MySqlConnector;

namespace Ham4Db.ElectionServers.MySql;

/// <summary>
/// Each term's followers log in with an account of that term, which exists only on its primary and is never logged. A
/// replica that still retries an earlier term's source therefore cannot acknowledge a later term's commits.
/// </summary>
internal sealed class LinkAccounts(KeptSession session, Vocabulary words, MemberOptions options)
{
    private const string Pattern = @"'ham4db\_link\_%'";

    public static bool IsOne(string account) => account.StartsWith("ham4db_link_", StringComparison.Ordinal);

    public static string OfFollowers(long term) => $"ham4db_link_{term}";

    public static string OfCandidate(long term) => $"ham4db_link_{term}_fetch";

    public async Task<List<string>> ListAsync() =>
        [
            .. (await session.QueryAsync($"SELECT User FROM mysql.user WHERE User LIKE {Pattern}")).Select(row =>
                row.First
            ),
        ];

    public async Task AdmitAsync(string account)
    {
        var granted = $"SELECT 1 FROM mysql.user WHERE User = '{account}' AND Repl_slave_priv = 'Y'";
        if (await session.QueryAsync(granted) is [])
        {
            var password = MySqlHelper.EscapeString(options.ReplicationPassword);
            await ExecuteUnloggedAsync(
                $"CREATE USER IF NOT EXISTS '{account}'@'%' IDENTIFIED BY '{password}'{(options.LinkOptions.Count > 0 ? " REQUIRE SSL" : "")}; GRANT REPLICATION SLAVE ON *.* TO '{account}'@'%'"
            );
        }
    }

    /// <summary>Drops every other account, and returns when its connections are gone.</summary>
    public async Task CutAllButAsync(string? kept)
    {
        foreach (var account in (await ListAsync()).Where(account => account != kept))
        {
            await ExecuteUnloggedAsync($"DROP USER IF EXISTS '{MySqlHelper.EscapeString(account)}'@'%'");
        }

        var others = $"FROM information_schema.PROCESSLIST WHERE USER LIKE {Pattern} AND USER <> '{kept}'";
        foreach (var connection in await session.QueryAsync($"SELECT ID {others}"))
        {
            await session.KillAsync(connection.First);
        }

        await session.UntilAsync($"SELECT COUNT(*) = 0 {others}", options.TimeoutSeconds);
    }

    private async Task ExecuteUnloggedAsync(string sql)
    {
        var isLocked = !words.IsMariaDb && (await session.QueryRowAsync("SELECT @@super_read_only")).First == "1";
        await session.ExecuteAsync(
            isLocked ? $"SET GLOBAL super_read_only = OFF; {sql}; SET GLOBAL super_read_only = ON" : sql
        );
    }
}
