using Ham4Db.Core.Ports;
using Ham4Db.Engines.PostgreSql.Tests.Support;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Engines.PostgreSql.Tests.Sessions;

/// <summary>PostgreSQL logs every new primary_conninfo and shows it to monitoring roles, so a password stays out of it.</summary>
public sealed class PasswordTests
{
    private const string User = "second";
    private const string Password = "second-secret";

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_standby_with_a_password_file_gets_no_password(bool isFileKnown)
    {
        await using var lab = await EngineLab.StartAsync(
            new()
            {
                Layout = new([-1, 0]),
                ExtraSettings = ["shared_preload_libraries = pg_stat_statements", "log_statement = ddl"],
            }
        );
        var (primary, standby) = (lab.Topology.Primary, lab.Topology.Nodes[1]);
        await primary.ExecuteAsync(
            $"CREATE EXTENSION pg_stat_statements; CREATE ROLE {User} LOGIN REPLICATION PASSWORD '{Password}'",
            Cancelled
        );
        await EngineLab.EventuallyAsync("the standby has the role", () =>
            standby.QueryAsync<bool>($"SELECT to_regrole('{User}') IS NOT NULL", Cancelled)
        );
        var file = Path.Combine(standby.Folder, "passwords");
        await File.WriteAllTextAsync(file, $"*:*:*:{User}:{Password}\n", Cancelled);
        lab.Topology.GiveToServers(file);
        if (!isFileKnown)
        {
            await UseFileAsync(standby, file);
        }

        await using var session = await lab.OpenAsync(1);
        var account = new ReplicationCredentials(User, Password) { PassFile = isFileKnown ? file : "" };
        await session.RepointAsync(lab.Key(0), new RepointOptions(account), Cancelled);
        await session.StartReplicationAsync(Cancelled);

        Assert.Equal(
            User,
            await primary.QueryAsync<string>("SELECT usename::text FROM pg_stat_replication", Cancelled)
        );
        string?[] records =
        [
            await standby.QueryAsync<string>("SELECT string_agg(query, ';') FROM pg_stat_statements", Cancelled),
            await File.ReadAllTextAsync(standby.LogPath, Cancelled),
        ];
        Assert.All(records, text =>
            Assert.Contains("ALTER SYSTEM SET primary_conninfo", text, StringComparison.Ordinal)
        );
        Assert.All(records, text => Assert.DoesNotContain(Password, text, StringComparison.Ordinal));
    }

    private static async Task UseFileAsync(PostgreSqlNode standby, string file)
    {
        var settings = $"host=127.0.0.1 port=0 user={User} passfile={file}";
        await standby.ExecuteAsync($"ALTER SYSTEM SET primary_conninfo = '{settings}'", Cancelled);
        await standby.ExecuteAsync("SELECT pg_reload_conf()", Cancelled);
        await EngineLab.EventuallyAsync("the standby has reloaded", async () =>
            await standby.QueryAsync<string>("SHOW primary_conninfo", Cancelled) == settings
        );
    }
}
