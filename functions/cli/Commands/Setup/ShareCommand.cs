using System.CommandLine;
using System.Diagnostics;
using Ham4Db.Cli.Client;
using Ham4Db.Engines.Shared.Joining;
using Ham4Db.Functions.Api;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Records;

namespace Ham4Db.Cli.Commands.Setup;

/// <summary><c>storage share</c>: moves the first manager's store into a database on a managed cluster.</summary>
internal static class ShareCommand
{
    private const string Database = SharedStoreDatabase.Name;

    // It holds the store's address from before the manager is stopped until the manager uses that address.
    private const string PendingFile = "/etc/ham4db/share.pending";

    private static readonly TimeSpan ProbePatience = TimeSpan.FromSeconds(30);

    public static Command Create(CliEnvironment environment)
    {
        var cluster = ClusterArgument.Create("The cluster that is to hold the store.");
        var command = new Command("share", "Move this manager's store to a cluster, so that more managers can join.")
        {
            cluster,
        };
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                ManagerInstallation.EnsurePackaged("ham4db storage share");
                var settings = ClientSettings.Find(environment)
                    ?? throw new CliException(ExitCodes.Refused, "Run this command on the host of 'ham4db init'.");
                var keys = KeyFiles.Load();
                using var api = settings.Connect(ApiCredentials.None);
                var isShared =
                    await ManagerInstallation.ReadVariableAsync(ManagerInstallation.StorageVariable) is not null;
                if (!isShared)
                {
                    await MoveAsync(api, parsed.GetRequiredValue(cluster), keys, cancellationToken);
                }

                File.Delete(PendingFile);
                await SystemSetup.StartAsync(ManagerInstallation.Unit, restarts: false);
                await ManagerInstallation.AwaitReadyAsync(keys, cancellationToken);
                await AwaitProbesAsync(api, environment.Time.GetUtcNow(), cancellationToken);
                var token = (
                    await api.PostAsync(HostCommands.TokenPath, """{"isForManager":true}""", cancellationToken)
                ).Read<JoinTokenView>();
                await environment.Output.WriteLineAsync(
                    $"The store is {(isShared ? "already shared" : $"now the database {Database}")}. Within two hours, run this on each further manager:\n\n  ham4db join {token.Manager} --token {token.Token}",
                    CancellationToken.None
                );
                return ExitCodes.Ok;
            }
        );
        return command;
    }

    // The restarted manager waits for the claims of its former process to expire, and the next command would report that.
    private static async Task AwaitProbesAsync(
        ApiClient api,
        DateTimeOffset restartedAt,
        CancellationToken cancellationToken
    )
    {
        var waited = Stopwatch.StartNew();
        while (waited.Elapsed < ProbePatience)
        {
            var clusters = await api.GetAsync(ApiClient.Path("v2", "clusters"), cancellationToken);
            if (clusters.Read<List<ProbedCluster>>().TrueForAll(known => known.ProbedAt > restartedAt))
            {
                return;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(500), cancellationToken);
        }
    }

    private static async Task MoveAsync(
        ApiClient api,
        string cluster,
        KeyRing keys,
        CancellationToken cancellationToken
    )
    {
        // An interrupted run has left the manager stopped, and its copy is then still current.
        var (activity, _) = await SystemSetup.TryAsync(
            new("systemctl", ["is-active", "--quiet", ManagerInstallation.Unit])
        );
        var address = activity == 0 ? null : await SystemSetup.ReadAsync(PendingFile);
        var isResumed = address is not null;
        if (address is null)
        {
            await SystemSetup.StartAsync(ManagerInstallation.Unit, restarts: false);
            await ManagerInstallation.AwaitReadyAsync(keys, cancellationToken);
            address = await CreateAsync(api, cluster, cancellationToken);
            await SystemSetup.WriteAsync(PendingFile, address, SystemSetup.Private);
        }

        await SystemSetup.RunAsync("systemctl", "stop", ManagerInstallation.Unit);
        var (code, output) = await CopyAsync(address);
        if (code != ExitCodes.Ok && !(isResumed && code == ExitCodes.Refused))
        {
            File.Delete(PendingFile);
            await SystemSetup.RunAsync("systemctl", "start", ManagerInstallation.Unit);
            var advice = code == ExitCodes.Refused ? $" Drop the database {Database}, and run this command again." : "";
            throw new CliException(
                ExitCodes.Failed,
                $"The manager keeps its own store. {output.Split('\n')[^1]}{advice}"
            );
        }

        await ManagerInstallation.SetVariableAsync(ManagerInstallation.StorageVariable, address);
    }

    private static async Task<string> CreateAsync(ApiClient api, string cluster, CancellationToken cancellationToken)
    {
        var setup = await api.ReadAsync<SetupView>(SetupChange.PathOf(cluster), cancellationToken);
        if (setup.State == SetupState.Running)
        {
            throw new CliException(
                ExitCodes.Refused,
                $"A change of {cluster} is running. Try again when it has ended."
            );
        }

        var database = await SetupCommands.EnsureDatabaseAsync(api, cluster, Database, cancellationToken);
        var tls = database.UsesTls
            ? $"?sslmode=verify-full&sslrootcert={ManagerInstallation.AuthorityFolder}/{Authority.CertificateFile}"
            : "";
        return $"{database.Scheme}://{database.Name}:{database.Password}@{string.Join(',', database.Servers)}/{database.Name}{tls}";
    }

    // As the service's account, so that no file in its data directory comes to belong to root.
    private static Task<(int Code, string Output)> CopyAsync(string address)
    {
        string[] arguments =
        [
            "-u",
            ManagerInstallation.Account,
            "--",
            "ham4db",
            "storage",
            "copy",
            "--from",
            ManagerInstallation.DataFolder,
            "--to",
            "${HAM4DB_STORE}",
        ];
        return SystemSetup.TryAsync(
            new("runuser", arguments) { WorkingDirectory = "/", Environment = { ["HAM4DB_STORE"] = address } }
        );
    }

    private sealed record ProbedCluster(DateTimeOffset? ProbedAt);
}
