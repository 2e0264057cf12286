using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Tests.Monitoring.Shards;

public sealed class KnownManagersTests : IDisposable
{
    private readonly Ham4DbOptions _options = new()
    {
        DataFolder = Directory.CreateTempSubdirectory("ham4db-managers-").FullName,
    };

    public void Dispose() => Directory.Delete(_options.DataFolder, recursive: true);

    [Fact]
    public void The_next_process_knows_the_latest_managers_and_their_shards()
    {
        var first = new KnownManagers(_options);
        first.Keep([new("http://m1:3000/", [0, 1])]);
        first.Keep([new("http://m2:3000/", [1]), new("http://m1:3000/", [0])]);

        var known = new KnownManagers(_options).All;

        Assert.Equal(
            ["http://m2:3000/ 1", "http://m1:3000/ 0"],
            known.Select(manager => $"{manager.Address} {string.Join(',', manager.Shards)}")
        );
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("[{\"address\":")]
    [InlineData("[null, {}]")]
    public void A_damaged_file_names_no_manager(string text)
    {
        File.WriteAllText(Path.Combine(_options.DataFolder, KnownManagers.FileName), text);

        Assert.Empty(new KnownManagers(_options).All);
    }
}
