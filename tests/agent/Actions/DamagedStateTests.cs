using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Configuration;

namespace Ham4Db.Agent.Tests.Actions;

public sealed class DamagedStateTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ham4db-state-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory, InlineData(""), InlineData("{}"), InlineData("null"), InlineData("""{"Witnesses":null,"Epoch":"x"}""")]
    public void A_damaged_file_is_named_and_never_taken_for_a_new_one(string content)
    {
        var store = new StateStore(_folder);
        var operation = Path.Combine(_folder, "operations", "a.json");
        File.WriteAllText(Path.Combine(_folder, "lease.json"), content);
        File.WriteAllText(Path.Combine(_folder, "state.json"), content);
        File.WriteAllText(operation, content);

        Assert.Contains(
            "lease.json",
            Assert.Throws<InvalidDataException>(store.LoadLease).Message,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "state.json",
            Assert.Throws<InvalidDataException>(store.LoadState).Message,
            StringComparison.Ordinal
        );
        Assert.Empty(store.LoadOperations());
        Assert.Equal([operation], store.FindDamagedOperations());
    }

    [Fact]
    public void A_syntax_error_in_the_configuration_has_its_line()
    {
        var file = Path.Combine(_folder, "agent.json");
        File.WriteAllText(file, "{\n  \"ClusterName\": \"shop\"\n  \"Port\": 15000\n}\n");

        var error = Assert.Throws<ConfigurationException>(() => AgentOptionsReader.Read(file));

        Assert.Contains("line 3:", error.Message, StringComparison.Ordinal);
    }
}
