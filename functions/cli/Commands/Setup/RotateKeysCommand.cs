using System.CommandLine;
using System.Diagnostics;
using System.Text.Json;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;
using Ham4Db.Engines.Shared.Tls;
using Ham4Db.Functions.Api;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Cli.Commands.Setup;

/// <summary>
/// <c>rotate-keys</c>: replaces the administrator's token, or the CA and the secret. It is no request to the API, because
/// only root can write the keys, and the credentials of the API may be the ones that have leaked.
/// </summary>
internal static class RotateKeysCommand
{
    private const string Name = "rotate-keys";

    // A host fetches the CA every ten seconds, restarts its agent, and reports that at its next fetch.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Poll = TimeSpan.FromSeconds(1);

    public static Command Create(CliEnvironment environment)
    {
        var certificate = KeyFiles.CertificateOption("Change to your own CA");
        var key = KeyFiles.KeyOption();
        var begin = Step(
            "begin",
            "Make a new CA, secret and token on one manager, and let every host accept both CAs.",
            environment,
            (parsed, cancellationToken) =>
            {
                var now = environment.Time.GetUtcNow();
                var own = KeyFiles.ReadOwn(parsed.GetValue(certificate), parsed.GetValue(key), now);
                return BeginAsync(own, now, cancellationToken);
            }
        );
        begin.Add(certificate);
        begin.Add(key);
        return new(Name, "Replace the administrator's token, or the CA and the secret, while the clusters run.")
        {
            Step(
                "token",
                "Replace only the administrator's token, and revoke all join tokens.",
                environment,
                (_, cancellationToken) => ReplaceTokenAsync(cancellationToken)
            ),
            KeyStatusCommand.Create(environment),
            begin,
            Step(
                "switch",
                "Issue certificates and encrypt passwords with the new keys. Run it on every manager.",
                environment,
                (_, cancellationToken) => SwitchAsync(cancellationToken)
            ),
            Step(
                "finish",
                "Delete the old keys, and let no host accept them. Run it on every manager.",
                environment,
                (_, cancellationToken) => FinishAsync(cancellationToken)
            ),
        };
    }

    private static Command Step(
        string name,
        string description,
        CliEnvironment environment,
        Func<ParseResult, CancellationToken, Task<string>> runAsync
    )
    {
        var command = new Command(name, description);
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                ManagerInstallation.EnsurePackaged($"ham4db {Name}");
                if (!KeyFiles.Exist || !await ManagerInstallation.HasAdminHashAsync())
                {
                    throw new CliException(
                        ExitCodes.Refused,
                        "Run this command on a manager from 'ham4db init' or 'ham4db join'. Its configuration needs the hash of the token 'admin' in AccessTokens. On Azure, use 'infra/deploy.sh --rotate-keys'."
                    );
                }

                await environment.Output.WriteLineAsync(
                    await runAsync(parsed, cancellationToken),
                    CancellationToken.None
                );
                return ExitCodes.Ok;
            }
        );
        return command;
    }

    private static async Task<string> ReplaceTokenAsync(CancellationToken cancellationToken)
    {
        var keys = KeyFiles.Load() with { TokenSalt = SharedSecret.NewKey() };
        await ApplyAsync(keys, cancellationToken);
        using var api = Connect(keys);
        await AwaitAsync(
            async () =>
            {
                await api.DeleteAsync(HostCommands.TokenPath, cancellationToken);
                return [];
            },
            cancellationToken
        );
        return $"The new token is in {ClientSettings.SystemFile}.{await DescribeJoinAsync(api, cancellationToken)}";
    }

    private static async Task<string> BeginAsync(
        Authority? own,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        var keys = KeyFiles.Load();
        if (own is not null && own.Pem != keys.Next?.Pem)
        {
            EnsureNew(own, keys);
        }

        if (keys.Next is null)
        {
            await AwaitOthersAsync(keys, cancellationToken);
            keys = keys with { Next = own ?? Authority.Create(now), Stage = KeyStage.Trusted };
        }

        await ApplyAsync(keys, cancellationToken);
        using var api = Connect(keys);
        return $"""
            This manager has the new keys, and the new token is in {ClientSettings.SystemFile}.{await DescribeJoinAsync(
                api,
                cancellationToken
            )}

            Then repeat 'ham4db router add' on each router, and run 'ham4db {Name} switch' on each manager.
            """;
    }

    private static void EnsureNew(Authority own, KeyRing keys)
    {
        if (keys.Next is not null)
        {
            throw new CliException(ExitCodes.Refused, "A change to another CA has begun. Finish that one first.");
        }

        // Some TLS libraries look a CA up by its name alone.
        if (AuthorityPin.Overlap(own.Pem, keys.Present.Pem) || own.Name == keys.Present.Name)
        {
            throw new CliException(
                ExitCodes.Refused,
                "The new CA needs another name than the present one. 'ham4db init --ca-cert' renews a CA that keeps its key."
            );
        }
    }

    private static async Task<string> SwitchAsync(CancellationToken cancellationToken)
    {
        var keys = KeyFiles.Load();
        if (keys.Stage == KeyStage.None)
        {
            throw new CliException(
                ExitCodes.Refused,
                $"This manager has no new keys. Run 'ham4db {Name} begin' on one manager, and what it prints on the others."
            );
        }

        if (keys.Stage == KeyStage.Trusted)
        {
            await AwaitOthersAsync(keys, cancellationToken);
        }

        await ApplyAsync(keys with { Stage = KeyStage.InUse }, cancellationToken);
        return $"This manager uses the new keys. When every manager does, run 'ham4db {Name} finish' on each.";
    }

    private static async Task<string> FinishAsync(CancellationToken cancellationToken)
    {
        var keys = KeyFiles.Load();
        if (keys.Stage == KeyStage.Trusted)
        {
            throw new CliException(ExitCodes.Refused, $"Run 'ham4db {Name} switch' on every manager first.");
        }

        if (keys.Stage == KeyStage.InUse)
        {
            await AwaitOthersAsync(keys, cancellationToken);
        }

        await ApplyAsync(new(keys.Issuer) { TokenSalt = keys.TokenSalt }, cancellationToken);
        return $"""
            This manager has only one CA and one secret. After the last manager, repeat 'ham4db router add' on each router.
            Then back up {ManagerInstallation.AuthorityFolder} and the store, because neither works with an older backup of the other.
            """;
    }

    // It always restarts, because an interrupted run may have written the files already.
    private static async Task ApplyAsync(KeyRing keys, CancellationToken cancellationToken)
    {
        await KeyFiles.SaveAsync(keys);
        await ManagerInstallation.StartAsync(keys, name: null, others: null, isChanged: true, cancellationToken);
    }

    private static ApiClient Connect(KeyRing keys) =>
        new ClientSettings($"{ManagerInstallation.LocalUrl}", keys.AdminToken, keys.Trusted).Connect(
            ApiCredentials.None
        );

    private static async Task AwaitOthersAsync(KeyRing keys, CancellationToken cancellationToken)
    {
        using var api = Connect(keys);
        await AwaitAsync(
            async () =>
            {
                var answer = await api.GetAsync(ApiClient.Path("v2", "keys"), cancellationToken);
                var view = JsonSerializer.Deserialize<KeysView>(answer.Json, V2Json.Options)!;
                return view.Stage == keys.Stage
                    ? view.Awaited
                    : throw new CliException(
                        ExitCodes.Usage,
                        "The service has not loaded the keys of the previous step. Repeat that step."
                    );
            },
            cancellationToken
        );
    }

    private static async Task AwaitAsync(
        Func<Task<IReadOnlyList<string>>> findAwaitedAsync,
        CancellationToken cancellationToken
    )
    {
        var waited = Stopwatch.StartNew();
        while (await TryAsync(findAwaitedAsync) is [_, ..] awaited)
        {
            if (waited.Elapsed > Patience)
            {
                throw new CliException(
                    ExitCodes.Refused,
                    string.Join('\n', awaited.Select(line => SafeText.Clean(line)))
                );
            }

            await Task.Delay(Poll, cancellationToken);
        }
    }

    // A manager that has just restarted may not have its shared store yet.
    private static async Task<IReadOnlyList<string>> TryAsync(Func<Task<IReadOnlyList<string>>> findAwaitedAsync)
    {
        try
        {
            return await findAwaitedAsync();
        }
        catch (CliException exception) when (exception.ExitCode is not (ExitCodes.Usage or ExitCodes.Unauthorized))
        {
            return [exception.Message];
        }
    }

    private static async Task<string> DescribeJoinAsync(ApiClient api, CancellationToken cancellationToken)
    {
        var hosts = await api.ReadAsync<HostsView>(ApiClient.Path("v2", "hosts"), cancellationToken);
        if (hosts.Hosts.Count(host => host is { Kind: "manager", IsRemoved: false }) < 2)
        {
            return "";
        }

        var answer = await api.PostAsync(HostCommands.TokenPath, """{"isForManager":true}""", cancellationToken);
        var token = answer.Read<JoinTokenView>();
        return $"\nThe other managers accept the old token until you run this on each:\n\n  ham4db join {token.Manager} --token {token.Token}";
    }
}
