using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Text;
using Ham4Db.Topologies;

namespace Ham4Db.Packages.Tests;

/// <summary>What is in the packages, and what is not.</summary>
public sealed class ContentTests(BuiltPackages packages)
{
    private string Programs => Path.Combine(packages.Trees, "ham4db/usr/lib/ham4db/bin");

    private string Client => Path.Combine(Programs, "ham4db-client");

    [Theory]
    [InlineData("ham4db")]
    [InlineData("ham4db-agent")]
    public async Task No_ELF_file_needs_a_newer_glibc_than_declared(string name)
    {
        var declared = await Bash.RunAsync(
            $"""dpkg-deb --field "$(ls {packages.Folder}/{name}_*.deb | head -n 1)" Depends | grep -oP 'libc6 \(>= \K[0-9.]+'"""
        );
        var floor = Version.Parse(declared);
        Assert.True(floor <= new Version(2, 28), declared);
        var files = Directory
            .GetFiles(Path.Combine(packages.Trees, name), "*", SearchOption.AllDirectories)
            .Where(file => File.ReadAllBytes(file).AsSpan().StartsWith("\u007fELF"u8))
            .ToList();
        Assert.NotEmpty(files);
        foreach (var file in files)
        {
            var needed = await Bash.RunAsync($"grep -aoP 'GLIBC_\\K[0-9.]+' {file} | sort -V | tail -n 1");
            Assert.True(Version.Parse(needed) <= floor, $"{file} needs glibc {needed}.");
        }
    }

    [Theory]
    [InlineData("bin/ham4db")]
    [InlineData("lib/ham4db/ham4db")]
    public async Task Both_paths_lead_to_a_directory_that_SELinux_labels_for_programs(string path) =>
        Assert.EndsWith(
            $"/usr/lib/ham4db/bin/{(path == "bin/ham4db" && File.Exists(Client) ? "ham4db-client" : "ham4db")}",
            await Bash.RunAsync($"realpath -e {packages.Trees}/ham4db/usr/{path}"),
            StringComparison.Ordinal
        );

    [Fact]
    public async Task The_native_client_runs_a_quick_command_alone_and_names_a_missing_full_program()
    {
        Assert.SkipUnless(File.Exists(Client), "These packages were built without native programs.");
        using var alone = new TemporaryFolder();

        var said = await Bash.RunAsync(
            $"""
            cp {Client} {alone.Path}
            cd {alone.Path}
            ./ham4db-client status --api http://127.0.0.1:{FreePorts.Choose()} 2>&1 || echo "status: $?"
            ./ham4db-client up 2>&1 || echo "up: $?"
            """
        );

        Assert.Contains("status: 3\n", said, StringComparison.Ordinal);
        Assert.EndsWith("Reinstall the package.\nup: 1", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Every_file_has_its_checksum()
    {
        var lines = await Bash.RunAsync($"cd {packages.Folder}; LC_ALL=C sha256sum --check SHA256SUMS");
        Assert.Equal(
            Directory
                .GetFiles(packages.Folder)
                .Select(Path.GetFileName)
                .Except(["SHA256SUMS"])
                .Select(name => $"{name}: OK")
                .Order(),
            lines.Split('\n').Order()
        );
    }

    [Fact]
    public async Task The_same_files_give_the_same_packages_later_and_elsewhere()
    {
        using var again = new TemporaryFolder();
        var same = await Bash.RunAsync(
            $"""
            cp -r {packages.Trees}/ham4db-agent {again.Path}/tree
            version=$(dpkg-deb --field "$(ls {packages.Folder}/*.deb | head -n 1)" Version)
            SOURCE_DATE_EPOCH=$(stat -c %Y {packages.Trees}/ham4db-agent/usr/bin) packaging/wrap.sh ham4db-agent $version {BuiltPackages.Runtime} {again.Path}/tree {again.Path}
            cd {again.Path}; sha256sum --check --ignore-missing {packages.Folder}/SHA256SUMS
            """
        );
        Assert.Equal(3, same.Split('\n').Length);
    }

    [Fact]
    public void Nothing_names_the_folder_in_which_it_was_built()
    {
        string[] ours =
        [
            .. Directory.GetFiles(Programs, "?am4?b*"),
            Path.Combine(packages.Trees, "ham4db-agent/usr/bin/ham4db-agent"),
        ];
        byte[][] paths =
        [
            .. ((string[])["engines", "functions", "tests", "tools", ".build"])
                .Select(part => Repository.Path(part) + "/")
                .SelectMany(path => new[] { Encoding.UTF8.GetBytes(path), Encoding.Unicode.GetBytes(path) }),
        ];
        Assert.Contains(Path.Combine(Programs, "Ham4Db.Topologies.dll"), ours);
        Assert.DoesNotContain(ours, file =>
            File.ReadAllBytes(file) is var bytes && paths.Any(path => bytes.AsSpan().IndexOf(path) >= 0)
        );
    }

    [Fact]
    public void No_part_of_the_framework_is_left_out_that_the_service_refers_to()
    {
        HashSet<string> needed = [];
        Follow("ham4db");
        Follow("Ham4Db.Demo");
        var shared = Path.GetFullPath("../../..", typeof(object).Assembly.Location);
        var leftOut = Directory
            .GetFiles(shared, "*.dll", SearchOption.AllDirectories)
            .Select(file => Path.GetFileNameWithoutExtension(file))
            .Where(name => !File.Exists(PathOf(name)))
            .ToList();
        Assert.Contains("Microsoft.AspNetCore.Server.Kestrel.Core", needed);
        Assert.Contains("Microsoft.AspNetCore.Components", leftOut);
        Assert.Empty(leftOut.Intersect(needed));

        string PathOf(string name) => Path.Combine(Programs, name + ".dll");

        void Follow(string name)
        {
            if (!needed.Add(name) || !File.Exists(PathOf(name)))
            {
                return;
            }
            using var assembly = new PEReader(File.OpenRead(PathOf(name)));
            var metadata = assembly.GetMetadataReader();
            foreach (var reference in metadata.AssemblyReferences)
            {
                Follow(metadata.GetString(metadata.GetAssemblyReference(reference).Name));
            }
        }
    }

    [Theory]
    [InlineData("ham4db", "pkg:nuget/MySqlConnector@", "Meziantou")]
    [InlineData("ham4db", "pkg:npm/%40mantine/core@", "vitest")]
    [InlineData("ham4db-agent", "pkg:nuget/Microsoft.NETCore.App.Runtime", "DurableTask")]
    public async Task The_SBOM_lists_what_is_shipped(string name, string shipped, string notShipped)
    {
        var listed = await Bash.RunAsync(
            $"jq -r .components[].purl {packages.Trees}/{name}/usr/share/doc/{name}/sbom.cdx.json"
        );
        Assert.Contains(shipped, listed, StringComparison.Ordinal);
        Assert.DoesNotContain(notShipped, listed, StringComparison.Ordinal);
    }
}
