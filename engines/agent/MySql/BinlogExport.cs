using Ham4Db.Agent.Protocol;
using Ham4Db.Agent.Rebuilding;

namespace Ham4Db.Agent.MySql;

/// <summary>
/// Writes the transactions that the primary lacks as binary log files, which mysqlbinlog can show and replay. Whatever cannot
/// be identified is exported too.
/// </summary>
internal sealed class BinlogExport(SharedGtids shared, string folder)
{
    private const uint Magic = 0x6E6962FE;
    private const int HeaderSize = 19;
    private const int FlagsOffset = 17;

    private readonly byte[] _buffer = new byte[64 * 1024];
    private long _transactions;
    private bool _reachesShared;

    private enum EventType
    {
        Stop = 3,
        Rotate = 4,
        FormatDescription = 15,
        Gtid = 33,
        AnonymousGtid = 34,
        PreviousGtids = 35,
        TaggedGtid = 42,
        MariaDbCheckpoint = 161,
        MariaDbGtid = 162,
        MariaDbGtidList = 163,
        MariaDbEncryption = 164,
    }

    /// <summary>Reads the logs from the newest back to one before which nothing was lost.</summary>
    public ExportResult Write(IEnumerable<string> logs, CancellationToken cancellationToken)
    {
        var isReadable = true;
        foreach (var log in logs.Reverse().TakeWhile(_ => !_reachesShared))
        {
            var excerpt = Path.Combine(folder, Path.GetFileName(log));
            var before = _transactions;
            try
            {
                WriteExcerpt(log, excerpt, cancellationToken);
                if (_transactions == before)
                {
                    File.Delete(excerpt);
                }
            }
            catch (Exception e) when (e is InvalidDataException or EndOfStreamException)
            {
                // An encrypted or damaged file is saved whole.
                Folders.CopyDurably(log, folder);
                isReadable = false;
            }
        }
        return isReadable ? new() { Transactions = _transactions, Complete = _reachesShared } : new();
    }

    private static string ReadUuid(BinaryReader reader)
    {
        Span<byte> bytes = stackalloc byte[16];
        reader.ReadExactly(bytes);
        return new Guid(bytes, bigEndian: true).ToString();
    }

    private void WriteExcerpt(string log, string excerpt, CancellationToken cancellationToken)
    {
        using var input = new FileStream(log, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, _buffer.Length);
        using var reader = new BinaryReader(input);
        using var output = File.Create(excerpt);
        var magic = reader.ReadUInt32();
        if (magic != Magic)
        {
            throw new InvalidDataException();
        }
        output.Write(BitConverter.GetBytes(Magic));
        var header = new byte[HeaderSize];
        var length = input.Length;
        var isLost = true;
        while (input.Position < length)
        {
            cancellationToken.ThrowIfCancellationRequested();
            input.ReadExactly(header);
            var type = (EventType)header[4];
            var body = input.Position;
            var end = body - HeaderSize + BitConverter.ToUInt32(header, 9);
            if (end < body || (end > length && end > input.Length) || type == EventType.MariaDbEncryption)
            {
                throw new InvalidDataException();
            }
            isLost = Classify(type, header, reader) ?? isLost;
            if (isLost && type != EventType.MariaDbCheckpoint)
            {
                output.Write(header);
                input.Position = body;
                CopyUpTo(end, input, output);
            }
            input.Position = end;
        }
    }

    /// <returns>Whether this event and the following ones are exported; null if it continues a transaction.</returns>
    private bool? Classify(EventType type, byte[] header, BinaryReader body)
    {
        switch (type)
        {
            case EventType.FormatDescription:
                // The excerpt is not in use. The checksum does not cover that flag.
                header[FlagsOffset] &= 0xFE;
                return true;
            case EventType.PreviousGtids:
                _reachesShared = IsSetShared(body);
                return false;
            case EventType.MariaDbGtidList:
                _reachesShared = IsListShared(body);
                return false;
            case EventType.Gtid or EventType.MariaDbGtid or EventType.AnonymousGtid or EventType.TaggedGtid:
                var isLost = !IsShared(type, server: BitConverter.ToUInt32(header, 5), body);
                _transactions += isLost ? 1 : 0;
                return isLost;
            case EventType.Stop or EventType.Rotate:
                return false;
            default:
                return null;
        }
    }

    private bool IsShared(EventType type, uint server, BinaryReader body)
    {
        if (type == EventType.MariaDbGtid)
        {
            var sequence = body.ReadUInt64();
            var domain = body.ReadUInt32();
            return shared.Contains($"{domain}-{server}", sequence, sequence);
        }
        if (type != EventType.Gtid)
        {
            return false;
        }
        // The first byte holds flags.
        body.ReadByte();
        var uuid = ReadUuid(body);
        var number = body.ReadUInt64();
        return shared.Contains(uuid, number, number);
    }

    private bool IsListShared(BinaryReader body)
    {
        var isShared = true;
        for (var left = body.ReadUInt32() & 0x0FFFFFFF; left > 0; left--)
        {
            var domain = body.ReadUInt32();
            var server = body.ReadUInt32();
            var sequence = body.ReadUInt64();
            isShared &= shared.Contains($"{domain}-{server}", sequence, sequence);
        }
        return isShared;
    }

    private bool IsSetShared(BinaryReader body)
    {
        var origins = body.ReadUInt64();
        // The highest byte announces the encoding of a set with tags.
        var isShared = origins >> 56 == 0;
        for (; isShared && origins > 0; origins--)
        {
            var uuid = ReadUuid(body);
            for (var intervals = body.ReadUInt64(); intervals > 0; intervals--)
            {
                var first = body.ReadUInt64();
                var next = body.ReadUInt64();
                isShared &= shared.Contains(uuid, first, next - 1);
            }
        }
        return isShared;
    }

    private void CopyUpTo(long end, FileStream input, FileStream output)
    {
        while (input.Position < end)
        {
            var chunk = _buffer.AsSpan(0, (int)Math.Min(_buffer.Length, end - input.Position));
            input.ReadExactly(chunk);
            output.Write(chunk);
        }
    }
}
