using Ham4Db.Agent.Fencing;

namespace Ham4Db.Agent.Tests.Fencing;

public sealed class DataMarkTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ham4db-mark-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("PG_VERSION", "15", true)]
    [InlineData("PG_VERSION", "17", false)]
    [InlineData("recovery.signal", "", false)]
    [InlineData("recovery.conf", "", false)]
    public void Data_without_the_mark_is_restored_unless_it_is_upgraded_or_recovers_from_an_archive(
        string file,
        string content,
        bool isRestored
    )
    {
        var mark = new DataMark(new() { DataFolder = _folder });
        File.WriteAllText(Path.Combine(_folder, "PG_VERSION"), "15");
        mark.Write(DateTime.UnixEpoch);

        File.Delete(Path.Combine(_folder, "ham4db.mark"));
        File.WriteAllText(Path.Combine(_folder, file), content);

        Assert.Equal(isRestored ? DateTime.MinValue : null, mark.Read());
    }
}
