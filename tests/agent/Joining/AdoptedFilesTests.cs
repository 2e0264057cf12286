using Ham4Db.Agent.Joining;

namespace Ham4Db.Agent.Tests.Joining;

/// <summary>The files that <c>protect</c> changes on a PostgreSQL host that someone else has set up.</summary>
public sealed class AdoptedFilesTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ham4db-adopted-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Only_the_standbys_own_password_becomes_valid_for_every_host()
    {
        var passFile = Write(
            "pgpass",
            "10.0.0.11:5432:*:replicator:one:1\n10.0.0.111:5432:*:replicator:other\n10.0.0.11:5432:*:postgres:own"
        );
        var connInfo = $"user=replicator passfile={passFile} host=10.0.0.11 port=5432";

        StandbySource.WidenPassword(connInfo);
        StandbySource.WidenPassword(connInfo);

        Assert.Equal(["*:*:*:replicator:one:1"], File.ReadAllLines(passFile)[3..]);
    }

    [Fact]
    public void The_settings_of_Patroni_still_outrank_the_base_after_the_merge()
    {
        Write("postgresql.base.conf", "work_mem = 1MB\n");
        var start = Write("start.conf", "# manual: no start\nmanual\n");
        var main = Write("postgresql.conf", "# Do not edit!\ninclude 'postgresql.base.conf'\nwork_mem = '2MB'\n");

        PatroniRemains.MergeSettings(main);
        PatroniRemains.MergeSettings(main);

        Assert.Equal("work_mem = 1MB\n\n# From Patroni:\nwork_mem = '2MB'\n", File.ReadAllText(main));
        Assert.Equal("# manual: no start\nauto\n", File.ReadAllText(start));
        Assert.False(File.Exists(Path.Combine(_folder, "postgresql.base.conf")));
    }

    private string Write(string name, string text)
    {
        File.WriteAllText(Path.Combine(_folder, name), text);
        return Path.Combine(_folder, name);
    }
}
