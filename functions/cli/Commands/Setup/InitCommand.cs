using System.CommandLine;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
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
        var certificate = new Option<string>("--ca-cert")
        {
            Description = "Use or renew your own CA: its certificate, followed by those above it.",
            HelpName = "file",
        };
        var key = new Option<string>("--ca-key")
        {
            Description = "The unencrypted key of --ca-cert.",
            HelpName = "file",
        };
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
                var name = parsed.GetValue(address) is { } given ? ManagerInstallation.NameOf(given) : null;
                var own = ReadOwn(parsed.GetValue(certificate), parsed.GetValue(key), environment.Time.GetUtcNow());
                var lines = await RunAsync(name, own, environment.Time.GetUtcNow(), cancellationToken);
                await environment.Output.WriteLineAsync(lines);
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
        if (!ManagerInstallation.HasAuthority)
        {
            await ManagerInstallation.SaveAsync(own ?? Authority.Create(now));
        }

        var authority = ManagerInstallation.LoadAuthority();
        var isRenewed = own is not null && own.Pem != authority.Pem;
        authority = isRenewed ? await RenewAsync(authority, own!) : authority;
        if (await ManagerInstallation.IsConfiguredByHandAsync())
        {
            throw new CliException(
                ExitCodes.Configuration,
                $"""
                The CA is ready, but {ManagerInstallation.ConfigurationFile} is your own, so it was not changed. Add these settings, and run this command again:
                  "AuthorityFolder": "{ManagerInstallation.AuthorityFolder}"
                  in AccessTokens: "admin": "{ManagerInstallation.TokenHash(authority)}"
                  in AccessRoles: "token:admin": "admin"
                The manager also needs an AuthenticationMethod, and a ListenAddress with port {ManagerInstallation.Port} on all interfaces.
                It will then serve HTTPS, so its present clients and agents need {ManagerInstallation.AuthorityFolder}/{Authority.CertificateFile}.
                """
            );
        }

        var (url, isChanged) = await ManagerInstallation.StartAsync(
            authority,
            name,
            others: [],
            isChanged: isRenewed,
            cancellationToken
        );
        if (isRenewed)
        {
            return $"The CA is valid until {authority.Expiry:u}, and the database hosts get it automatically.\nRepeat this command on every other manager, and 'ham4db router add' on every router.";
        }

        var token = new JoinToken(IsForManager: false, now, now + JoinToken.Lifetime).Write(authority);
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

    private static async Task<Authority> RenewAsync(Authority present, Authority offered)
    {
        if (!AuthorityPin.Renews(offered.Pem, present.Pem))
        {
            throw new CliException(
                ExitCodes.Refused,
                $"This manager has another CA in {ManagerInstallation.AuthorityFolder}, and its hosts depend on it. A renewed one needs the same name and key, and a later expiry."
            );
        }

        var renewed = new Authority(offered.Pem, present.KeyPem, present.Secret);
        await ManagerInstallation.SaveAsync(renewed);
        return renewed;
    }

    private static Authority? ReadOwn(string? certificateFile, string? keyFile, DateTimeOffset now)
    {
        if (certificateFile is null && keyFile is null)
        {
            return null;
        }

        if (certificateFile is null || keyFile is null)
        {
            throw new CliException(ExitCodes.Usage, "--ca-cert and --ca-key are needed together.");
        }

        try
        {
            // Only the certificates are published, even if the file also holds the key.
            var chain = new X509Certificate2Collection();
            chain.ImportFromPemFile(certificateFile);
            var authority = new Authority(
                chain.ExportCertificatePems() + "\n",
                File.ReadAllText(keyFile),
                SharedSecret.NewKey()
            );
            using var trial = X509Certificate2.CreateFromPem(authority.IssueForManager("localhost", now));
            return authority.HasIssued(trial)
                ? authority
                : throw new CryptographicException(
                    "What it issues is not valid. Append the certificates up to the root, and check its expiry and constraints."
                );
        }
        catch (Exception exception)
            when (exception is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException
            )
        {
            throw new CliException(
                ExitCodes.Usage,
                $"{certificateFile} and {keyFile} cannot be used as a CA: {exception.Message}",
                exception
            );
        }
    }
}
