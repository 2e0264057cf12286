using Ham4Db.Agent.MySql;

namespace Ham4Db.Agent.Tests.Fencing;

public sealed class StartOptionsTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("[mysqld]\nread-only", "", true)]
    [InlineData("[server]\nsuper_read_only = 'on' # always", "", true)]
    [InlineData("[mysqld]\nread_only=1", "--read-only=OFF", false)]
    [InlineData("[mysqld]\nread_only=1\nskip-read-only", "", false)]
    [InlineData("[mysqld]\n#read_only=1\n[mariadb]\nread_only=1", "", false)]
    public void The_last_value_in_a_server_group_counts(string included, string argument, bool isReadOnly)
    {
        var main = Path.Combine(_folder.FullName, "main");
        File.WriteAllText(main, $"!includedir {_folder.FullName}");
        File.WriteAllText(Path.Combine(_folder.FullName, "50-server.cnf"), included);

        Assert.Equal(isReadOnly, StartOptions.AreReadOnly([$"--defaults-file={main}", argument], isMariaDb: false));
    }
}
