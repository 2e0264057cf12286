namespace Ham4Db.Infra.Tests;

/// <summary>The product is built from its own folders alone.</summary>
public sealed class ProjectReferenceTests
{
    [Theory]
    [InlineData("engines")]
    [InlineData("functions")]
    public void The_product_refers_to_no_test_and_no_tool(string folder)
    {
        var projects = Directory
            .GetDirectories(Repository.Path(folder))
            .SelectMany(part => Directory.GetFiles(part, "*.csproj"))
            .ToList();
        Assert.NotEmpty(projects);
        Assert.All(projects, project => Assert.DoesNotMatch(@"[/\\](tests|tools)[/\\]", File.ReadAllText(project)));
    }
}
