namespace Ham4Db.Topologies;

/// <summary>A file system that can fail as a disk does: it is read-only then, under the files that are open too, until it is mounted anew. Needs root and loop devices.</summary>
public sealed class FailingDisk : IAsyncDisposable
{
    private const int Megabytes = 64;

    private readonly string _root;
    private readonly Janitor _janitor;

    private FailingDisk(string root)
    {
        _root = root;
        Folder = Path.Combine(root, "disk");
        _janitor = new Janitor(root, $"umount -l '{Folder}'");
    }

    /// <summary>Where it is mounted.</summary>
    public string Folder { get; }

    private string Image => Path.Combine(_root, "image");

    /// <summary>Makes one.</summary>
    /// <exception cref="TopologyException">This machine does not let us.</exception>
    public static async Task<FailingDisk> CreateAsync(CancellationToken cancellationToken = default)
    {
        var disk = new FailingDisk(Directory.CreateTempSubdirectory("ham4db-disk-").FullName);
        try
        {
            Directory.CreateDirectory(disk.Folder);
            await using (var image = File.Create(disk.Image))
            {
                image.SetLength(Megabytes << 20);
            }
            await Shell.RunAsync("mkfs.ext4", ["-q", "-F", disk.Image], cancellationToken);
            await disk.MountAsync(cancellationToken);
            return disk;
        }
        catch
        {
            await disk.DisposeAsync();
            throw;
        }
    }

    /// <summary>Does what the kernel does with a disk whose errors it cannot get over.</summary>
    public Task FailAsync(CancellationToken cancellationToken) =>
        Shell.RunAsync("mount", ["-o", "remount,abort", Folder], cancellationToken);

    /// <summary>What an administrator does then; nobody may have a file open.</summary>
    public async Task RepairAsync(CancellationToken cancellationToken)
    {
        await Shell.RunAsync("umount", [Folder], cancellationToken);

        // Another test's mount namespace may still hold the failed file system, which the same file would mount again.
        File.Copy(Image, $"{Image}.new");
        File.Move($"{Image}.new", Image, overwrite: true);
        await MountAsync(cancellationToken);
    }

    public ValueTask DisposeAsync() => _janitor.DisposeAsync();

    private async Task MountAsync(CancellationToken cancellationToken) =>
        await Shell.RunAsync("mount", ["-o", "loop", Image, Folder], cancellationToken);
}
