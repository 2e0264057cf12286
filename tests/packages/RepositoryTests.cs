namespace Ham4Db.Packages.Tests;

/// <summary>The signed apt repository, with throwaway keys.</summary>
public sealed class RepositoryTests(BuiltPackages packages) : IAsyncLifetime
{
    private const string Passphrase = "throwaway";
    private const string Install = "apt-get -q update && apt-get -qy install ham4db-agent";

    private readonly TemporaryFolder _work = new();

    public async ValueTask InitializeAsync() => await DebianPackages.NeedAsync("gnupg apt-utils");

    public ValueTask DisposeAsync()
    {
        _work.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task Apt_installs_from_it_and_refuses_what_was_tampered_with()
    {
        using var debian = new EmptyDebian();
        await debian.UnpackAsync(packages);
        var (key, otherKey) = (await CreateKeyAsync("maintainer"), await CreateKeyAsync("other"));
        var signed = await SignAsync($"{debian.Root}/signed", key, Passphrase);
        Assert.True(signed.Code == 0, signed.Errors);
        var forged = await SignAsync($"{debian.Root}/forged", otherKey, Passphrase);
        Assert.True(forged.Code == 0, forged.Errors);
        // The empty Debian has no apt, so this machine's works on it.
        await Bash.RunAsync(
            $"""
            cd {debian.Root}
            mkdir -p etc/apt var/lib/apt/lists var/cache/apt/archives var/log/apt
            echo "deb [signed-by=$PWD/signed/ham4db.gpg] copy:$PWD/served stable main" >etc/apt/sources.list
            cat >apt.conf <<END
            Dir "$PWD";
            Dir::State::status "$PWD/var/lib/dpkg/status";
            DPkg::Chroot-Directory "$PWD";
            APT::Sandbox::User "root";
            END
            """
        );

        (string Change, string Error)[] tamperings =
        [
            ("cp ../forged/dists/stable/InRelease dists/stable", "NO_PUBKEY"),
            ("sed -i 's/^Label: .*/Label: Other/' dists/stable/InRelease", "BADSIG"),
            ("sed -i 's/^Section: database/Section: databask/' dists/stable/main/*/Packages", "Hash Sum mismatch"),
            ("for deb in pool/*; do printf evil | dd of=$deb bs=1 seek=99999 conv=notrunc; done", "Hash Sum mismatch"),
        ];
        foreach (var (change, error) in tamperings)
        {
            var said = await Bash.RunAsync($"{Serve(debian, change)}; ! {{ {Install}; }} 2>&1");
            Assert.Contains(error, said, StringComparison.Ordinal);
            await debian.RunAsync("test ! -e /usr/bin/ham4db-agent");
        }

        await Bash.RunAsync($"{Serve(debian, "true")}; {Install}");
        await debian.RunAsync("ham4db-agent --version");
    }

    [Fact]
    public async Task Without_a_usable_key_it_names_the_cause_and_writes_nothing()
    {
        var key = await CreateKeyAsync("maintainer");
        var publicKey = await File.ReadAllTextAsync(
            $"{_work.Path}/maintainer.asc",
            TestContext.Current.CancellationToken
        );
        (string? Key, string Passphrase, string Error)[] cases =
        [
            (null, "", "There is no signing key."),
            ("not a key", "", "is not an OpenPGP key"),
            (publicKey, "", "must hold one secret key, and holds 0"),
            (key, "wrong", "Check HAM4DB_SIGNING_PASSPHRASE"),
        ];
        foreach (var (given, passphrase, error) in cases)
        {
            var run = await SignAsync($"{_work.Path}/repository", given, passphrase);
            Assert.Contains(error, run.Errors, StringComparison.Ordinal);
            Assert.Equal(2, run.Code);
            Assert.False(Path.Exists($"{_work.Path}/repository"));
        }
    }

    private static string Serve(EmptyDebian debian, string change) =>
        $"""
            cd {debian.Root}
            export APT_CONFIG=$PWD/apt.conf
            rm -rf served var/lib/apt/lists/*
            cp -r signed served
            cd served
            {change}
            """;

    private Task<ProgramRun> SignAsync(string directory, string? key, string passphrase) =>
        ProgramRun.OfAsync(
            Repository.Path("packaging", "repository.sh"),
            [packages.Folder, directory],
            new Dictionary<string, string?> { ["HAM4DB_SIGNING_KEY"] = key, ["HAM4DB_SIGNING_PASSPHRASE"] = passphrase }
        );

    /// <summary>Returns the secret key, and writes the public key to NAME.asc.</summary>
    private Task<string> CreateKeyAsync(string name) =>
        Bash.RunAsync(
            $"""
            export GNUPGHOME={_work.Path}/{name}
            mkdir -m 0700 $GNUPGHOME
            trap 'gpgconf --kill gpg-agent' EXIT
            options='--batch --armor --pinentry-mode loopback --passphrase {Passphrase}'
            gpg $options --quick-generate-key {name}@example.com ed25519 sign 1d >&2
            gpg --armor --export >$GNUPGHOME.asc
            gpg $options --export-secret-keys
            """
        );
}
