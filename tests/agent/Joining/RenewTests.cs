namespace Ham4Db.Agent.Tests.Joining;

/// <summary>Root runs <c>renew</c> and <c>--check</c> with a directory that the database account owns.</summary>
public sealed class RenewTests
{
    // The files as version 0.2.0 writes them.
    private const string Joined = """
        install -d -m 700 -o daemon -g daemon /etc/ham4db/host; cd /etc/ham4db/host
        own() { install -m 600 -o daemon -g daemon /dev/stdin "$1"; }
        own ca.pem </run/test/authority; own host.pem <<<old; own host.key <<<key
        settings() { own settings.json <<<"{\"Server\":{\"Addresses\":\"$(</run/test/manager)\"}${1:+,$1}}"; }
        settings
        install -m 640 -g ham4db-agent /dev/stdin ../agent.json <<'END'
        { "NodeName": "db1", "AdvertisedAddress": "db1", "ListenAddress": "0.0.0.0", "HostFolder": "/etc/ham4db/host",
          "Database": { "Engine": "mariadb", "DataFolder": "/run/account", "Port": 3306, "Socket": "/run/mysqld/mysqld.sock",
            "StartCommand": "/usr/bin/ham4db-agent, server, start", "StopCommand": "/usr/bin/ham4db-agent, server, stop",
            "WorkFolder": "/var/lib/ham4db-agent" },
          "Access": { "CertificateFile": "/etc/ham4db/host/host.pem", "KeyFile": "/etc/ham4db/host/host.key",
            "ClientAuthorityFile": "/etc/ham4db/host/ca.pem", "ClientNames": "Ham4Db manager" },
          "Server": { "Token": "db1/0123456789abcdef", "AuthorityFile": "/etc/ham4db/host/ca.pem", "IntervalSeconds": 5 } }
        END

        """;

    [Fact]
    public async Task It_gives_the_account_a_new_certificate()
    {
        var output = await RunAsync("(cd /root; HOME=/root agent renew); cat host.pem; stat -c '%U:%G %a' * | uniq -c");

        Assert.Contains("certificate from /api/v2/host-reports", output, StringComparison.Ordinal);
        Assert.EndsWith(" 5 daemon:daemon 600\n", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_settings_cannot_make_root_write_elsewhere()
    {
        var output = await RunAsync(
            """
            install -m 644 /run/test/authority /etc/only-root/ca.pem
            settings '"HostFolder":"/etc/only-root"'; agent renew; ls /etc/only-root
            """
        );

        Assert.EndsWith("\nca.pem\nsecret\n", output, StringComparison.Ordinal);
        Assert.Contains("denied", output, StringComparison.Ordinal);
    }

    [Theory, InlineData("renew"), InlineData("--check")]
    public async Task The_settings_cannot_make_root_read_a_file(string command)
    {
        var output = await RunAsync(
            $$"""settings '"Database":{"PasswordFile":"/etc/only-root/secret"}'; agent {{command}}"""
        );

        Assert.Contains("'/etc/only-root/secret', which cannot be read", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("settings.json", "ln -s")]
    [InlineData("settings.json", "ln")]
    [InlineData("ca.pem", "ln -s")]
    public async Task A_link_to_a_file_of_root_is_not_followed(string file, string link)
    {
        var output = await RunAsync(
            $"install -m 600 {file} /etc/only-root; {link} -f /etc/only-root/{file} .; agent renew; cat host.pem"
        );

        Assert.Contains($"/etc/ham4db/host/{file}", output, StringComparison.Ordinal);
        Assert.EndsWith("exit code 1\nold\n", output, StringComparison.Ordinal);
    }

    [Theory, InlineData("settings.json"), InlineData("host.pem")]
    public async Task A_pipe_in_place_of_a_file_is_named(string file)
    {
        var output = await RunAsync($"rm {file}; mkfifo {file}; agent renew");

        Assert.Contains($"{file} is not a plain file", output, StringComparison.Ordinal);
    }

    private static Task<string> RunAsync(string script) => new ScriptedHost().RunAsync(Joined + script);
}
