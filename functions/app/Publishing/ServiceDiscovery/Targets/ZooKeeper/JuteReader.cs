using System.Buffers.Binary;
using System.Text;

namespace Ham4Db.Functions.Publishing;

/// <summary>Reads a reply in ZooKeeper's wire format.</summary>
internal sealed class JuteReader(byte[] bytes)
{
    private int _position;

    public int Int() => BinaryPrimitives.ReadInt32BigEndian(Take(sizeof(int)));

    public long Long() => BinaryPrimitives.ReadInt64BigEndian(Take(sizeof(long)));

    public bool Bool() => Take(1)[0] != 0;

    // A node without data has the length -1.
    public string Text() => Encoding.UTF8.GetString(Take(Math.Max(0, Int())));

    public void Skip(int count) => Take(count);

    private ReadOnlySpan<byte> Take(int count)
    {
        if (count > bytes.Length - _position)
        {
            throw new IOException("the reply is truncated");
        }

        _position += count;
        return bytes.AsSpan(_position - count, count);
    }
}
