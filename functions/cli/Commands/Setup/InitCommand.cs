using System.CommandLine;
using Ham4Db.Cli.Client;
using Ham4Db.Engines.Shared.Tls;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Cli.Commands.Setup;

/// <summary><c>init</c>: sets up the first manager.</summary>
internal static class InitCommand
{
    public static Command Create(CliEnvironment environment)
    {
        var address = ManagerInstallation.AddressOption();
        var certificate = KeyFiles.CertificateOption("Use or renew your own CA");
        var key = KeyFiles.KeyOption();
        var command = new Command(
            "init",
            "Set up the first manager: a CA, TLS, an administrator's token, and the service."
        )
        {
            address,
            certificate,
            key,
        };
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                ManagerInstallation.EnsurePackaged("ham4db init");
                var chosen = await ManagerInstallation.ChooseNameAsync(parsed.GetValue(address));
                var name = parsed.GetValue(address) is null ? null : chosen;
                var own = KeyFiles.ReadOwn(
                    parsed.GetValue(certificate),
                    parsed.GetValue(key),
                    environment.Time.GetUtcNow()
                );
                var lines = await RunAsync(name, own, environment.Time.GetUtcNow(), cancellationToken);
                await environment.Output.WriteLineAsync(lines, CancellationToken.None);
                return ExitCodes.Ok;
            }
        );
        return command;
    }

    private static async Task<string> RunAsync(
        string? name,
        Authority? own,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        if (!KeyFiles.Exist)
        {
            await KeyFiles.SaveAsync(new(own ?? Authority.Create(now)));
        }

        var keys = KeyFiles.Load();
        var isRenewed = own is not null && own.Pem != keys.Present.Pem;
        keys = isRenewed ? await RenewAsync(keys, own!) : keys;
        if (await ManagerInstallation.IsConfiguredByHandAsync())
        {
            throw new CliException(
                ExitCodes.Configuration,
                $"""
                The CA is ready, but {ManagerInstallation.ConfigurationFile} is your own, so it was not changed. Add these settings, and run this command again:
                  "AuthorityFolder": "{ManagerInstallation.AuthorityFolder}"
                  in AccessTokens: "admin": "{ManagerInstallation.TokenHash(keys)}"
                  in AccessRoles: "token:admin": "admin"
                The manager also needs an AuthenticationMethod, and a ListenAddress with port {ManagerInstallation.Port} on all interfaces.
                It will then serve HTTPS, so its present clients and agents need {ManagerInstallation.AuthorityFolder}/{Authority.CertificateFile}.
                """
            );
        }

        var (url, isChanged) = await ManagerInstallation.StartAsync(
            keys,
            name,
            others: [],
            isChanged: isRenewed,
            cancellationToken
        );
        if (isRenewed)
        {
            return $"The CA is valid until {keys.Present.Expiry:u}, and the database hosts get it automatically.\nRepeat this command on every other manager, and 'ham4db router add' on every router.";
        }

        var token = new JoinToken(IsForManager: false, now, now + JoinToken.Lifetime).Write(keys);
        return $"""
            The manager {(
                isChanged ? "runs" : "already runs"
            )} at {url}. Sign in there with the token in {ClientSettings.SystemFile}.
            Back up {ManagerInstallation.AuthorityFolder}: the stored passwords cannot be read without it.

            Within two hours, run this on each database host:

              ham4db-agent join {url.Authority} --token {token}

            Then run 'ham4db create NAME HOST HOST HOST' here, or 'ham4db protect' for an existing cluster.
            """;
    }

    private static async Task<KeyRing> RenewAsync(KeyRing keys, Authority offered)
    {
        if (keys.Next is not null)
        {
            throw new CliException(ExitCodes.Refused, "The CA is being replaced. Finish 'ham4db rotate-keys' first.");
        }

        if (!AuthorityPin.Renews(offered.Pem, keys.Present.Pem))
        {
            throw new CliException(
                ExitCodes.Refused,
                $"This manager has another CA in {ManagerInstallation.AuthorityFolder}, and its hosts depend on it. A renewed one needs the same name and key, and a later expiry. 'ham4db rotate-keys' replaces it with a different one."
            );
        }

        var renewed = keys with { Present = new(offered.Pem, keys.Present.KeyPem, keys.Present.Secret) };
        await KeyFiles.SaveAsync(renewed);
        return renewed;
    }
}
