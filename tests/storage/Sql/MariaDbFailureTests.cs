namespace Ham4Db.Storage.Tests.Sql;

[Collection(MariaDbCollection.Name)]
public sealed class MariaDbFailureTests(MariaDbStoreServer server) : SqlFailureTests(server)
{
    [Fact]
    public void A_schema_that_the_account_may_not_use_is_named_with_what_to_do()
    {
        var error = Refused(server.Address("elsewhere"));
        Assert.Contains("the user 'store' may not use the schema 'elsewhere'", error.Message, StringComparison.Ordinal);
        Assert.Contains("GRANT ALL ON `elsewhere`.*", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Packets_that_are_too_small_are_told_at_the_start()
    {
        var address = server.NewAddress();
        await server.Server.ExecuteAsync(
            "SET GLOBAL max_allowed_packet = 1048576",
            TestContext.Current.CancellationToken
        );
        try
        {
            Assert.Contains(
                "max_allowed_packet = 1048576, and the store needs 4194304",
                Refused(address).Message,
                StringComparison.Ordinal
            );
        }
        finally
        {
            await server.Server.ExecuteAsync(
                "SET GLOBAL max_allowed_packet = 16777216",
                TestContext.Current.CancellationToken
            );
        }
    }

    protected override Task EndSessionsAsync() => server.EndSessionsAsync();
}
