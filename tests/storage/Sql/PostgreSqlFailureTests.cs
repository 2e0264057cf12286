namespace Ham4Db.Storage.Tests.Sql;

[Collection(PostgreSqlCollection.Name)]
public sealed class PostgreSqlFailureTests(PostgreSqlStoreServer server) : SqlFailureTests(server)
{
    [Fact]
    public async Task A_database_that_the_account_may_not_make_is_named_with_what_to_do()
    {
        await server.ExecuteAsync("postgres", "CREATE ROLE poor LOGIN PASSWORD 'poor'");
        var error = Refused($"postgresql://poor:poor@{server.Host}/elsewhere");
        Assert.Contains(
            "the user 'poor' may not use the database 'elsewhere'",
            error.Message,
            StringComparison.Ordinal
        );
        Assert.Contains("CREATE DATABASE \"elsewhere\" OWNER \"poor\"", error.Message, StringComparison.Ordinal);
    }

    protected override Task EndSessionsAsync() =>
        server.ExecuteAsync(
            "postgres",
            "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'store'"
        );
}
