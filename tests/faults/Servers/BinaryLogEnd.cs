namespace Ham4Db.Faults.Tests.Servers;

/// <summary>Where the binary log of a server ended at one moment: what the disk may have had of it, where nobody waited for the disk.</summary>
internal sealed class BinaryLogEnd
{
    private readonly FileInfo _file;
    private readonly long _length;

    private BinaryLogEnd(FileInfo file) => (_file, _length) = (file, file.Length);

    public static BinaryLogEnd Of(LabServer server) => new(Newest(server));

    /// <summary>Cuts off what was written since, on a server that does not run.</summary>
    /// <returns>How many bytes.</returns>
    public long CutOff(LabServer server)
    {
        // Whoever begins a new file has the old one written to the disk first.
        if (Newest(server).Name != _file.Name)
        {
            return 0;
        }
        using var log = _file.Open(FileMode.Open, FileAccess.ReadWrite);
        var lost = log.Length - _length;
        log.SetLength(_length);
        return lost;
    }

    private static FileInfo Newest(LabServer server) =>
        new DirectoryInfo(server.DataFolder)
            .EnumerateFiles("binlog.0*")
            .MaxBy(file => file.Name, StringComparer.Ordinal)!;
}
