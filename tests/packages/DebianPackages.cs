namespace Ham4Db.Packages.Tests;

/// <summary>Installs the programs that only some tests need.</summary>
internal static class DebianPackages
{
    // Tests run concurrently, and "apt-get update" does not wait for its lock.
    public static Task NeedAsync(string names) =>
        Bash.RunAsync(
            $"""
            exec 9</var/lib/apt
            flock 9
            [ "$(dpkg --status {names} 2>/dev/null | grep -c '^Status: install ok installed')" -ne "$(wc -w <<<'{names}')" ] || exit 0
            apt-get -q update
            DEBIAN_FRONTEND=noninteractive apt-get -qy -o DPkg::Lock::Timeout=300 install --no-install-recommends {names}
            """
        );
}
