using Ham4Db.Functions.Hosting;
using NetArchTest.Rules;

namespace Ham4Db.Functions.Tests;

/// <summary>Each directory of the app uses only those before it in one list, so no dependency cycle can form.</summary>
public sealed class LayerTests
{
    private const string Root = "Ham4Db.Functions.";

    private static readonly string[] Order =
    [
        "Records",
        "Configuration",
        "Fleet",
        "Events",
        "Decisions",
        "Publishing",
        "Changes",
        "Monitoring",
        "Work",
        "Api",
        "Hosting",
    ];

    private static Types App => Types.InAssembly(typeof(ServiceRegistration).Assembly);

    [Fact]
    public void Every_directory_has_a_place()
    {
        var directories = App.That()
            .ResideInNamespaceStartingWith(Root)
            .GetTypes()
            .Select(type => type.Namespace![Root.Length..].Split('.')[0]);

        Assert.Equal(Order.Order(), directories.Distinct().Order());
    }

    [Fact]
    public void No_directory_uses_one_above_it() =>
        Assert.Empty(Order[..^1].SelectMany((directory, index) => FindUsers(directory, Order[(index + 1)..])));

    [Fact]
    public void The_search_finds_a_dependency() => Assert.NotEmpty(FindUsers("Changes", ["Fleet"]));

    private static IEnumerable<string> FindUsers(string directory, string[] used) =>
        App.That()
            .ResideInNamespaceMatching($@"^{Root}{directory}(\.|$)")
            .And()
            .HaveDependencyOnAny([.. used.Select(name => Root + name)])
            .GetTypes()
            .Select(type => type.FullName!);
}
