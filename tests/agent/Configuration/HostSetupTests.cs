using System.Diagnostics;
using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.MySql;
using Ham4Db.Agent.PostgreSql;

namespace Ham4Db.Agent.Tests.Configuration;

/// <summary>Mistakes in the setup of a database host.</summary>
public sealed class HostSetupTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ham4db-setup-").FullName;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task The_check_finds_the_packaged_programs_of_the_data_version()
    {
        var version = Enumerable.Range(13, 20).FirstOrDefault(v => File.Exists($"/usr/lib/postgresql/{v}/bin/pg_ctl"));
        Assert.SkipWhen(version == 0, "This takes Debian's PostgreSQL.");

        Assert.Equal((0, ""), await CheckAsync(version));
    }

    [Fact]
    public async Task The_check_names_missing_programs_and_the_setting()
    {
        var (exitCode, error) = await CheckAsync(version: 999);

        Assert.Equal(2, exitCode);
        Assert.Matches("pg_waldump.*Database:BinFolder", error);
    }

    [Fact]
    public async Task A_program_that_cannot_be_run_names_the_setting()
    {
        var programs = new DatabasePrograms(new() { BinFolder = _folder }, new());

        var result = await programs.QueryAsync("pg_waldump", [], Token);

        Assert.Matches("pg_waldump' cannot be run.*Database:BinFolder", result.Error);
    }

    [Fact]
    public void A_failed_move_names_both_paths_and_the_setting()
    {
        var error = Assert.Throws<IOException>(() => DataSwap.MoveInto($"{_folder}/aside", [$"{_folder}/shop"]));

        Assert.Matches("/shop to .*/aside/shop.*Database:WorkFolder", error.Message);
    }

    [Fact]
    public async Task A_bind_mount_of_the_same_file_system_is_a_separate_mount()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Only root can mount.");
        var work = Directory.CreateDirectory($"{_folder}/work").FullName;
        Assert.True(DurableFile.ShareMount(work, _folder));

        await RunAsync("mount", "--bind", work, work);
        try
        {
            Assert.False(DurableFile.ShareMount(work, _folder));
        }
        finally
        {
            await RunAsync("umount", work);
        }

        static async Task RunAsync(string program, params string[] arguments)
        {
            using var process = Process.Start(program, arguments);
            await process.WaitForExitAsync(CancellationToken.None);
            Assert.Equal(0, process.ExitCode);
        }
    }

    [Theory]
    [InlineData("mariadb", true)]
    [InlineData("mariadb.service", true)]
    [InlineData("mysql", false)]
    public async Task An_active_socket_unit_refuses_a_rebuild(string unit, bool isRefused)
    {
        var systemctl = $"{_folder}/systemctl";
        await File.WriteAllTextAsync(systemctl, "#!/bin/sh\ntest \"$*\" = 'is-active --quiet mariadb.socket'\n", Token);
        File.SetUnixFileMode(systemctl, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        var options = new DatabaseOptions { MySql = new() { StopCommand = [systemctl, "stop", unit] } };
        var server = new MySqlServer(options, new(), TimeProvider.System);

        var error = await Record.ExceptionAsync(() => server.EnsureStaysStoppedAsync(Token));

        Assert.Equal(
            isRefused,
            error?.Message.Contains("disable --now mariadb.socket", StringComparison.Ordinal) == true
        );
    }

    [Fact]
    public async Task A_socket_unit_in_an_unknown_state_refuses_a_rebuild()
    {
        var systemctl = $"{_folder}/systemctl";
        await File.WriteAllTextAsync(systemctl, "#!/bin/sh\nexec sleep 60\n", Token);
        File.SetUnixFileMode(systemctl, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        var options = new DatabaseOptions
        {
            QueryTimeout = TimeSpan.FromMilliseconds(100),
            MySql = new() { StopCommand = [systemctl, "stop", "mariadb"] },
        };
        var server = new MySqlServer(options, new(), TimeProvider.System);

        var error = await Record.ExceptionAsync(() => server.EnsureStaysStoppedAsync(Token));

        Assert.Contains("timed out", error?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Repeated_failed_starts_do_not_displace_the_record_of_a_build()
    {
        var store = new StateStore(_folder);
        store.SaveOperation("build", new("""{"operationId":"build"}""", "", 0, 0));
        File.SetLastWriteTimeUtc(Directory.GetFiles($"{_folder}/operations").Single(), DateTime.UnixEpoch);
        for (var n = 0; n < 500; n++)
        {
            var start = new Protocol.Operation
            {
                OperationId = $"start-{n}",
                Action = Protocol.Action.Start,
                Status = Protocol.OperationStatus.OperationFailed,
            };
            store.SaveOperation(start.OperationId, new(start.ToString(), "", 0, 0));
        }

        Assert.NotNull(new OperationDesk(store, TimeProvider.System).Get("build"));
    }

    private async Task<(int ExitCode, string Error)> CheckAsync(int version)
    {
        var file = Path.Combine(_folder, "agent.json");
        await File.WriteAllTextAsync(Path.Combine(_folder, "PG_VERSION"), $"{version}\n", Token);
        await File.WriteAllTextAsync(
            file,
            $$"""
            {
              "ListenAddress": "127.0.0.1", "Access": { "Token": "0123456789abcdef" },
              "Database": { "Engine": "postgresql", "DataFolder": "{{_folder}}", "ManagerUser": "a", "ReplicationUser": "b" }
            }
            """,
            Token
        );
        var start = new ProcessStartInfo(
            "dotnet",
            [typeof(AgentOptions).Assembly.Location, "--check", "--config", file]
        )
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["PATH"] = _folder },
        };
        using var process = Process.Start(start)!;
        var error = await process.StandardError.ReadToEndAsync(Token);
        await process.WaitForExitAsync(Token);
        return (process.ExitCode, error);
    }
}
