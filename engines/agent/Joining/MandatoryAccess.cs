using Ham4Db.Engines.Shared.Joining;
using Ham4Db.Engines.Shared.Tls;

namespace Ham4Db.Agent.Joining;

/// <summary>Lets a MySQL or MariaDB server that AppArmor or SELinux confines use its certificate and a copy of the data.</summary>
/// <param name="server">The server.</param>
/// <param name="workFolder">Where a copy is made, before it is renamed into the data directory.</param>
internal sealed class MandatoryAccess(LocalServer server, string workFolder)
{
    private const string Profiles = "/etc/apparmor.d";
    private const string Enforced = " (enforce)";

    private string[] Rules =>
        [
            $"{AuthorityPin.HostFolder}/*.pem r,",
            $"{AuthorityPin.HostFolder}/host.key r,",
            $"{workFolder}/ rw,",
            $"{workFolder}/ham4db-copy{{,/,/**}} rwk,",
        ];

    /// <summary>The name of the server's AppArmor profile; null unless one is enforced.</summary>
    private string? Profile =>
        server
            .ReadProcessFile("attr/apparmor/current")
            .Concat(server.ReadProcessFile("attr/current"))
            .FirstOrDefault("")
            .Trim()
            is var label
        && label.EndsWith(Enforced, StringComparison.Ordinal)
            ? label[..^Enforced.Length]
            : null;

    /// <summary>The file of that profile, if it has a place for local additions.</summary>
    private string? ProfileFile =>
        new[]
        {
            Profile!.TrimStart('/').Replace('/', '.'),
            $"usr.sbin.{Path.GetFileName(Profile)}",
            Path.GetFileName(Profile),
        }
            .Select(name => Path.Combine(Profiles, name))
            .FirstOrDefault(path =>
                File.Exists(path)
                && File.ReadAllText(path).Contains($"<local/{Path.GetFileName(path)}>", StringComparison.Ordinal)
            );

    /// <exception cref="JoinException">The server is confined, and Ham4Db cannot extend its policy.</exception>
    public async Task CheckAsync()
    {
        var isLabeled = await SystemSetup.IsSELinuxEnforcingAsync();

        // The server's account chooses its data directory, and both policies read patterns.
        if ((isLabeled || Profile is not null) && !ForeignText.IsWord(workFolder))
        {
            throw new JoinException("The path of the server's data directory has special characters. Rename it.");
        }

        if (Profile is not null && (ProfileFile is null || !SystemSetup.IsInstalled("apparmor_parser")))
        {
            throw new JoinException(
                $"The AppArmor profile {Profile} keeps the server from Ham4Db's files, and cannot be extended. Install apparmor, and let the profile's file in {Profiles} include <local/ITS-NAME>."
            );
        }

        if (isLabeled && !SystemSetup.IsInstalled("semanage"))
        {
            throw new JoinException(
                $"SELinux would keep the server from a copy that is made in {workFolder}. Install policycoreutils-python-utils, so that Ham4Db can label that directory."
            );
        }
    }

    public async Task AllowAsync()
    {
        if (Profile is not null)
        {
            await ExtendProfileAsync(ProfileFile!);
        }

        if (await SystemSetup.IsSELinuxEnforcingAsync())
        {
            await LabelAsync();
        }
    }

    private async Task ExtendProfileAsync(string profile)
    {
        var local = Path.Combine(Profiles, "local", Path.GetFileName(profile));
        var lines = (await SystemSetup.ReadAsync(local) ?? "").TrimEnd().Split('\n');
        var missing = Rules.Prepend("# Added by 'ham4db-agent join'.").Except(lines);
        await SystemSetup.WriteAsync(
            local,
            string.Join('\n', [.. lines, .. missing, ""]).TrimStart(),
            SystemSetup.ForAll
        );
        await SystemSetup.RunAsync("apparmor_parser", "--replace", profile);
    }

    // A file takes the label of the directory in which it is created, and keeps it when it is renamed.
    private async Task LabelAsync()
    {
        string[] rule = ["--type", "mysqld_db_t", $"{workFolder}(/.*)?"];
        if (await SystemSetup.TryAsync(new("semanage", ["fcontext", "--add", .. rule])) is not (0, _))
        {
            await SystemSetup.RunAsync("semanage", ["fcontext", "--modify", .. rule]);
        }

        await SystemSetup.RunAsync("restorecon", workFolder);
    }
}
