namespace Ham4Db.Topologies;

/// <summary>A file system of a few megabytes in memory, which can be full. Needs root. It goes when it is disposed of, and however this process ends.</summary>
public sealed class SmallDisk : IAsyncDisposable
{
    private readonly Janitor _janitor;

    private SmallDisk(string folder)
    {
        Folder = folder;
        _janitor = new Janitor(folder, $"umount -l '{folder}'");
    }

    /// <summary>Where it is mounted.</summary>
    public string Folder { get; }

    private string Filling => Path.Combine(Folder, "filling");

    /// <summary>Makes one.</summary>
    /// <exception cref="TopologyException">This machine does not let us.</exception>
    public static async Task<SmallDisk> CreateAsync(int megabytes, CancellationToken cancellationToken = default)
    {
        var disk = new SmallDisk(Directory.CreateTempSubdirectory("ham4db-disk-").FullName);
        try
        {
            await Shell.RunAsync(
                "mount",
                ["-t", "tmpfs", "-o", $"size={megabytes}m,mode=0777", "ham4db", disk.Folder],
                cancellationToken
            );
            return disk;
        }
        catch
        {
            await disk.DisposeAsync();
            throw;
        }
    }

    /// <summary>Takes all that is left of it.</summary>
    public void Fill()
    {
        using var file = new FileStream(Filling, FileMode.Create, FileAccess.Write, FileShare.None, bufferSize: 0);
        var block = new byte[4096];
        try
        {
            while (true)
            {
                file.Write(block);
            }
        }
        catch (IOException)
        {
            // That is what full means.
        }
    }

    /// <summary>Gives it back.</summary>
    public void Free() => File.Delete(Filling);

    public ValueTask DisposeAsync() => _janitor.DisposeAsync();
}
