namespace Ham4Db.Production.Tests;

/// <summary>The manual's commands for importing data and creating an account.</summary>
public sealed class ImportTests(Supplies supplies)
{
    private const string Tables = "CREATE TABLE items (id INT PRIMARY KEY); INSERT INTO items VALUES (1), (2), (3)";

    // The view belongs to root, so the application's own account could not load it.
    private const string DumpMariaDb = $"""
        mariadb shop -e '{Tables}; CREATE VIEW few AS SELECT id FROM items'
        mariadb-dump --single-transaction --routines --events shop >/root/shop.sql
        mariadb shop -e 'DROP VIEW few; DROP TABLE items'
        """;

    private const string DumpPostgreSql = $"""
        cd /
        runuser -u postgres -- psql -q shop -c '{Tables}; CREATE VIEW few AS SELECT id FROM items'
        runuser -u postgres -- pg_dump -Fc shop >/root/shop.dump
        runuser -u postgres -- psql -q shop -c 'DROP TABLE items CASCADE'
        """;

    [Theory, LongData("mariadb"), LongData("postgresql")]
    public async Task A_dump_and_an_account_reach_the_next_primary_and_keep_the_protection(string engine)
    {
        await using var trio = await Trio.SetUpAsync(supplies, engine);
        var (lab, shop) = (trio.Lab, trio.Shop);
        await lab.RunAsync("db1", lab.IsPostgreSql ? DumpPostgreSql : DumpMariaDb);

        await shop.FollowAsync("applications.md", [$"import {engine}", $"users {engine}"], text =>
            text.Replace("PASSWORD@", $"{shop.Password}@", StringComparison.Ordinal)
        );
        await shop.RunAsync("db1", "ham4db switchover shop --to db2");
        await shop.UntilWholeAsync();

        var query = lab.IsPostgreSql
            ? $"psql -At postgresql://reports:SECRET@{Manual.VirtualIp}:5000/shop -c"
            : $"mariadb -NB -h {Manual.VirtualIp} -P 5000 -u reports -pSECRET shop -e";
        Assert.Equal("3", await lab.ControlAsync("client", $"{query} 'SELECT COUNT(*) FROM few'"));
        await lab.ControlAsync(
            "client",
            $"! {query} 'SELECT * FROM {(lab.IsPostgreSql ? "pg_authid" : "ham4db_store.ham4db_state")}'"
        );
        await lab.RunAsync("db1", "ham4db check shop | tail -n 1 | grep -x ' *Protected.'");
    }
}
