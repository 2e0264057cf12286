using System.Data.Common;

namespace Ham4Db.Storage.Tests.Sql;

[Collection(MariaDbCollection.Name)]
public sealed class SqlTextTests(MariaDbStoreServer server)
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Statements_give_the_same_answers_in_one_packet_and_one_by_one(bool isOneByOne)
    {
        var address = StoreAddress.Parse(server.NewAddress());
        await new SqlTableStore(address).DisposeAsync();
        await using var source = new MySqlDialect().Connect(address, address.Hosts[0], 1);
        await using var connection = await source.OpenConnectionAsync(TestContext.Current.CancellationToken);
        var answers = new List<string>();
        var sql = new SqlText("SELECT ")
            .Value("a;b")
            .Then("UPDATE ham4db_state SET position = ")
            .Value(7)
            .Then("SELECT position, ")
            .Value("c")
            .Add(" FROM ham4db_state")
            .Then("ROLLBACK");
        await sql.RunAsync(
            connection,
            isOneByOne,
            answer => TakeAsync("first", answer),
            answer => TakeAsync("second", answer)
        );
        Assert.Equal(["first a;b", "second 7 c"], answers);

        async Task TakeAsync(string name, DbDataReader answer)
        {
            while (await answer.ReadAsync())
            {
                answers.Add(
                    string.Join(' ', Enumerable.Range(0, answer.FieldCount).Select(answer.GetValue).Prepend(name))
                );
            }
        }
    }
}
