using System.Text;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Tests.Configuration;

/// <summary>Files that orchestrator reads, as people and editors leave them.</summary>
public sealed class ForeignFileTests : IDisposable
{
    private readonly ConfigurationFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(""" "pa\"ss\\word" # of the team """, """pa"ss\word""")]
    [InlineData(""" 'it\'s # mine' """, "it's # mine")]
    [InlineData(""" pa\\ss\word # of the team """, """pa\ss\word""")]
    [InlineData(""" "half """, "\"half")]
    [InlineData(""" "half # x """, "\"half # x")]
    [InlineData(""" "a"b" """, "a\"b")]
    [InlineData(""" a"b#c"d """, "a\"b#c\"d")]
    [InlineData(""" "a\\" # c """, "a\\")]
    [InlineData("\ta;b\t# c", "a;b")]
    [InlineData("old\n[CLIENT ]\nloose-password=new", "new")]
    [InlineData("a#b", "a", 3)]
    [InlineData(@"a\sb\tc", "a b\tc", 3)]
    [InlineData("a\n!include more.cnf", "a", 4)]
    public void A_password_of_a_my_cnf_file_is_what_my_print_defaults_makes_of_it(
        string written,
        string expected,
        int? warnedLine = null
    )
    {
        _folder.Write("work/my.cnf", $"[client]\nuser=orchestrator\npassword={written}\n");
        var loaded = _folder.LoadText("""{ "MySQLTopologyCredentialsConfigFile": "my.cnf" }""");
        Assert.Equal(expected, loaded.Options.MySQLTopologyPassword);
        Assert.Equal(
            $"{warnedLine}",
            string.Concat(loaded.Notes.SelectMany(note => note.Place.Split("my.cnf:").Skip(1)))
        );
    }

    [Theory]
    [InlineData(@"^\Qdb.1\E$", "db.1", "dbx1")]
    [InlineData(@"^\Qa+", "a+", "aa")]
    [InlineData(@"^\\Q.", @"\Qx", ".")]
    [InlineData(@"^\pL+\PL$", "db1", "dbx")]
    [InlineData(@"^\x{41}$", "A", "x")]
    [InlineData("^[[:graph:]]+$", "db-1", "db 1")]
    [InlineData("^[[:^digit:]]+$", "db-ü", "db1")]
    public void Patterns_mean_what_they_mean_in_Go(string pattern, string matching, string other) =>
        Assert.Equal((true, false), (Patterns.IsMatch(pattern, matching), Patterns.IsMatch(pattern, other)));

    [Theory]
    [InlineData("password=pässword", true)]
    [InlineData("password=secret # für alle", false)]
    public void One_in_another_encoding_is_an_error_where_a_letter_of_the_password_is_lost(string line, bool isError)
    {
        File.WriteAllBytes(
            Path.Combine(_folder.Working, "my.cnf"),
            Encoding.Latin1.GetBytes($"[client]\nuser=orchestrator\n{line}\n")
        );
        const string Text = """{ "MySQLTopologyCredentialsConfigFile": "my.cnf" }""";
        if (isError)
        {
            Assert.Contains(
                "not encoded as UTF-8",
                Assert.Single(_folder.ErrorsOf(Text)).Text,
                StringComparison.Ordinal
            );
        }
        else
        {
            Assert.Equal("secret", _folder.LoadText(Text).Options.MySQLTopologyPassword);
        }
    }

    [Theory]
    [InlineData("", "none")]
    [InlineData("default", "@@hostname")]
    [InlineData("hostname", "@@hostname")]
    [InlineData("report_host", "@@report_host")]
    [InlineData("@@Report_Host", "@@report_host")]
    public void The_ways_to_name_a_host_have_several_words(string written, string expected) =>
        Assert.Equal(
            expected,
            _folder.LoadText($$"""{ "MySQLHostnameResolveMethod": "{{written}}" }""").Options.MySQLHostnameResolveMethod
        );

    [Fact]
    public void Multi_without_a_second_user_is_basic_and_told()
    {
        var loaded = _folder.LoadText(
            """{ "AuthenticationMethod": "multi", "HTTPAuthUser": "admin", "HTTPAuthPassword": "secret" }"""
        );
        Assert.Equal("basic", loaded.Options.AuthenticationMethod);
        Assert.Contains(loaded.Notes, note =>
            note is { Level: ConfigurationNoteLevel.Warning, Key: "AuthenticationMethod" }
        );
        Assert.NotEmpty(
            _folder.ErrorsOf(
                """{ "AuthenticationMethod": "multi", "HTTPAuthUser": "admin", "HTTPAuthPassword": "secret", "HTTPReadOnlyUser": "guest" }"""
            )
        );
    }

    [Fact]
    public void Text_in_another_encoding_is_an_error_with_its_place_and_no_matter_where_it_has_no_effect()
    {
        var path = Path.Combine(_folder.Working, "given.json");
        File.WriteAllBytes(path, Encoding.Latin1.GetBytes("{\n \"ClusterNameToAlias\": { \"^db-1\": \"Zürich\" } }"));
        var error = Assert.Single(Assert.Throws<ConfigurationException>(() => _folder.Load(path)).Errors);
        Assert.Equal(($"{path}:2", "ClusterNameToAlias"), (error.Place, error.Key));
        Assert.Contains("UTF-8", error.Text, StringComparison.Ordinal);

        File.WriteAllBytes(
            path,
            Encoding.Latin1.GetBytes(
                "{ // für alle\n \"WebMessage\": \"Zürich\", \"ReadOnly\": true, \"Ünbekannt\": 1 }"
            )
        );
        Assert.True(_folder.Load(path).Options.ReadOnly);
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    public void The_mark_of_an_encoding_is_understood(string name)
    {
        var path = Path.Combine(_folder.Working, "given.json");
        File.WriteAllText(path, """{ "ClusterNameToAlias": { "^db-1": "Zürich" } }""", Encoding.GetEncoding(name));
        Assert.Equal("Zürich", _folder.Load(path).Options.ClusterNameToAlias["^db-1"]);
    }

    [Theory]
    [InlineData("{ \"ReadOnly\": true }\n}")]
    [InlineData("{ \"ReadOnly\": true }\n{ \"ReadOnly\": false }")]
    public void What_follows_the_object_is_ignored_and_told(string text)
    {
        var loaded = _folder.LoadText(text);
        Assert.True(loaded.Options.ReadOnly);
        Assert.Contains(loaded.Notes, note =>
            note.Level == ConfigurationNoteLevel.Warning
            && note.Place.EndsWith("given.json:1", StringComparison.Ordinal)
        );
        Assert.DoesNotContain(_folder.LoadText("{ \"ReadOnly\": true }\n// the end\n").Notes, note =>
            note.Level == ConfigurationNoteLevel.Warning
        );
    }

    [Theory]
    [InlineData("""^test\\_db""", "test_db", true)]
    [InlineData("""^test\\\\_db""", "test_db", false)]
    [InlineData("""^test\\\\_db""", """test\_db""", true)]
    public void An_escaped_underscore_is_one(string written, string text, bool matches) =>
        Assert.Equal(
            matches,
            Patterns.IsMatch(
                _folder
                    .LoadText($$"""{ "DiscoveryIgnoreHostnameFilters": ["{{written}}"] }""")
                    .Options.DiscoveryIgnoreHostnameFilters[0],
                text
            )
        );

    [Theory]
    [InlineData("""{ "RecoveryPeriodBlockMinutes": 1 }""", 60, true)]
    [InlineData("""{ "RecoveryPeriodBlockMinutes": 1, "RecoveryPeriodBlockSeconds": 0 }""", 60, false)]
    [InlineData("""{ "RecoveryPeriodBlockMinutes": 1, "RecoveryPeriodBlockSeconds": 30 }""", 30, false)]
    public void Minutes_that_orchestrator_ignores_count_and_that_is_told(string text, int seconds, bool isTold)
    {
        var loaded = _folder.LoadText(text);
        Assert.Equal(
            (seconds, isTold),
            (
                loaded.Options.RecoveryPeriodBlockSeconds,
                loaded.Notes.Any(note => note.Level == ConfigurationNoteLevel.Warning)
            )
        );
    }

    [Fact]
    public void Certificates_that_are_not_used_need_not_be_there()
    {
        Assert.False(
            _folder
                .LoadText(
                    """{ "UseSSL": false, "SSLCertFile": "/nosuch/server.crt", "SSLPrivateKeyFile": "/nosuch/server.key", "SSLCAFile": "/nosuch/ca.pem" }"""
                )
                .Options.UseSSL
        );
        Assert.Equal(
            2,
            _folder
                .ErrorsOf(
                    """{ "UseSSL": true, "SSLCertFile": "/nosuch/server.crt", "SSLPrivateKeyFile": "/nosuch/server.key" }"""
                )
                .Count
        );
    }

    [Theory]
    [InlineData("HttpTimeoutSeconds", "60", ConfigurationNoteLevel.Information)]
    [InlineData("BufferBinlogEvents", "true", ConfigurationNoteLevel.Information)]
    public void Keys_of_old_are_known(string key, string value, ConfigurationNoteLevel level) =>
        Assert.Equal(
            level,
            Assert
                .Single(_folder.LoadText($$"""{ "{{key}}": {{value}} }""").Notes, note =>
                    note.Text.StartsWith($"{key} has no effect", StringComparison.Ordinal)
                )
                .Level
        );
}
