using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Tests.Configuration;

public sealed class SecretsTests
{
    [Fact]
    public void The_type_of_every_secret_setting_is_known() =>
        Assert.All(OptionKey.All.Where(key => key.Rule.Secret), key =>
            Assert.Null(Record.Exception(() => Secrets.ValuesOf(key.Get(OptionKey.Defaults))))
        );

    [Theory, InlineData("admin-token"), InlineData("p%40ss"), InlineData("p@ss"), InlineData("header-token")]
    public void Tokens_and_the_secret_parts_of_values_are_listed(string secret)
    {
        var options = new Ham4DbOptions
        {
            AccessTokens = new Dictionary<string, string> { ["me"] = "admin-token" },
            Storage = "mysql://ham4db:p%40ss@db1/ham4db",
            Webhooks =
            [
                new() { Headers = new Dictionary<string, string> { ["Authorization"] = "Bearer header-token" } },
            ],
        };

        Assert.Contains(secret, Secrets.Of(options));
    }
}
