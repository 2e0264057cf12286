using Ham4Db.Functions.Configuration;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Tests.Configuration;

/// <summary>Where tables are kept when a file of Ham4DB or orchestrator says it in its own words.</summary>
public sealed class BackendKeyTests : IDisposable
{
    private readonly ConfigurationFolder _folder = new() { Environment = { ["BACKEND_PASSWORD"] = "p@ss/w:rd" } };

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(
        """{ "MySQLOrchestratorHost": "db-1", "MySQLOrchestratorPort": 3307, "MySQLOrchestratorDatabase": "orchestrator", "MySQLOrchestratorUser": "orc", "MySQLOrchestratorPassword": "${BACKEND_PASSWORD}" }""",
        "mysql://orc@db-1:3307/orchestrator"
    )]
    [InlineData(
        """{ "BackendDB": "mysql", "BackendDBUser": "orc", "BackendDBPassword": "${BACKEND_PASSWORD}" }""",
        "mysql://orc@127.0.0.1:3306/ham4db"
    )]
    [InlineData(
        """{ "BackendDBHost": "db-1,db-2", "BackendDBUser": "orc", "BackendDBPassword": "${BACKEND_PASSWORD}" }""",
        "mysql://orc@db-1:3306,db-2:3306/ham4db"
    )]
    public void A_server_that_is_named_keeps_the_tables(string file, string expected)
    {
        var loaded = _folder.LoadText(file);
        var address = StoreAddress.Parse(loaded.Options.Storage);
        Assert.Equal((expected, "p@ss/w:rd", StoreTls.Prefer), (address.ToString(), address.Password, address.Tls));
        Assert.DoesNotContain("p@ss", $"{loaded.Options}{string.Join("", loaded.Notes)}", StringComparison.Ordinal);
        Assert.DoesNotContain(loaded.Notes, note => note.Level == ConfigurationNoteLevel.Warning);
    }

    [Fact]
    public void Account_and_tls_may_lie_in_files()
    {
        _folder.Write("work/orc.cnf", "[client]\nuser=orc\npassword=secret\n");
        foreach (var name in (string[])["ca.pem", "cert.pem", "key.pem"])
        {
            _folder.Write("work/" + name, "");
        }
        var storage = _folder
            .LoadText(
                """
                { "MySQLOrchestratorHost": "db-1", "MySQLOrchestratorCredentialsConfigFile": "orc.cnf", "MySQLOrchestratorUseMutualTLS": true,
                  "MySQLOrchestratorSSLCAFile": "ca.pem", "MySQLOrchestratorSSLCertFile": "cert.pem", "MySQLOrchestratorSSLPrivateKeyFile": "key.pem" }
                """
            )
            .Options.Storage;
        var address = StoreAddress.Parse(storage);
        Assert.Equal(("orc", "secret", StoreTls.VerifyFull), (address.User, address.Password, address.Tls));
        Assert.All([address.AuthorityFile, address.CertificateFile, address.KeyFile], file =>
            Assert.True(File.Exists(file))
        );
    }

    [Theory]
    [InlineData(
        """{ "BackendDB": "sqlite", "MySQLOrchestratorHost": "db-1", "MySQLOrchestratorUser": "orc" }""",
        false
    )]
    [InlineData("""{ "BackendDB": "sqlite3", "SQLite3DataFile": "/var/lib/orchestrator/orchestrator.db" }""", false)]
    [InlineData("""{ "Storage": "sqlite", "MySQLOrchestratorHost": "db-1", "MySQLOrchestratorUser": "orc" }""", false)]
    [InlineData("""{ "MySQLOrchestratorHost": "", "MySQLOrchestratorUser": "orc" }""", false)]
    [InlineData("""{ "MySQLOrchestratorHost": "db-1" }""", true)]
    [InlineData("""{ "BackendDB": "testdb" }""", true)]
    public void Otherwise_they_are_in_the_data_folder(string file, bool isTold)
    {
        var loaded = _folder.LoadText(file);
        Assert.Equal("sqlite", loaded.Options.Storage);
        Assert.Equal(isTold, loaded.Notes.Any(note => note.Level == ConfigurationNoteLevel.Warning));
    }

    [Theory]
    [InlineData("""{ "RaftEnabled": true, "RaftNodes": ["a", "b", "c"] }""", ConfigurationNoteLevel.Warning)]
    [InlineData(
        """{ "RaftEnabled": true, "Storage": "mysql://ham4db:x@db-1/ham4db" }""",
        ConfigurationNoteLevel.Information
    )]
    [InlineData(
        """{ "RaftEnabled": "true", "MySQLOrchestratorHost": "db-1", "MySQLOrchestratorUser": "orc" }""",
        ConfigurationNoteLevel.Information
    )]
    public void Several_managers_without_a_store_that_they_share_are_warned_of_once(
        string file,
        ConfigurationNoteLevel level
    )
    {
        var notes = _folder.LoadText(file).Notes;
        Assert.Equal(level, Assert.Single(notes, note => note.Key == "RaftEnabled").Level);
        Assert.Equal(
            level == ConfigurationNoteLevel.Warning ? 1 : 0,
            notes.Count(note => note.Level == ConfigurationNoteLevel.Warning)
        );
    }

    [Fact]
    public void Tables_that_are_in_the_data_folder_already_stay_there_and_the_way_out_is_named()
    {
        Directory.CreateDirectory(Path.Combine(_folder.Working, "data"));
        _folder.Write("work/data/fleet.db", "tables");
        var data = Path.Combine(_folder.Working, "data");
        // Nothing that is wrong with the server's keys matters as long as it is not used.
        var loaded = _folder.LoadText(
            $$"""
            { "DataFolder": "{{data}}", "MySQLOrchestratorHost": "db-1", "MySQLOrchestratorUser": "orc", "MySQLOrchestratorPassword": "${NOT_SET}", "MySQLOrchestratorPort": "none",
              "BackendDBHost": "db-2", "MySQLOrchestratorCredentialsConfigFile": "/nosuch", "MySQLOrchestratorUseMutualTLS": true, "MySQLOrchestratorSSLCAFile": "/nosuch" }
            """
        );
        Assert.Equal("sqlite", loaded.Options.Storage);
        var warning = Assert.Single(loaded.Notes, note => note.Level == ConfigurationNoteLevel.Warning);
        Assert.Contains($"ham4db storage copy --from {data} --to 'mysql://", warning.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(
        """{ "BackendDBHost": "db-1", "BackendDBUser": "orc", "BackendDBPassword": "${NOT_SET}" }""",
        "NOT_SET"
    )]
    [InlineData(
        """{ "BackendDBHost": "db-1", "BackendDBUser": "orc", "BackendDBPort": 99999 }""",
        "BackendDBPort is 99999"
    )]
    [InlineData(
        """{ "BackendDBHost": "db-1", "MySQLOrchestratorHost": "db-2", "BackendDBUser": "orc" }""",
        "two names of one key"
    )]
    [InlineData("""{ "BackendDBHost": "db 1", "BackendDBUser": "orc" }""", "no host where one is expected")]
    [InlineData(
        """{ "BackendDBHost": "db-1", "MySQLCredentialsConfigFile": "/nosuch" }""",
        "MySQLCredentialsConfigFile is"
    )]
    [InlineData(
        """{ "BackendDBHost": "db-1", "BackendDBUser": "orc", "MySQLUseMutualTLS": true, "MySQLSSLCAFile": "/nosuch" }""",
        "MySQLSSLCAFile is"
    )]
    public void What_is_wrong_with_a_server_that_is_to_be_used_is_an_error(string file, string expected) =>
        Assert.Contains(
            expected,
            Assert.Throws<ConfigurationException>(() => _folder.LoadText(file)).Message,
            StringComparison.Ordinal
        );
}
