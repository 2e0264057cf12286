using System.Buffers.Binary;
using System.Text;

namespace Ham4Db.Functions.Publishing;

/// <summary>Builds a request in ZooKeeper's wire format: big-endian numbers, and byte strings after their length.</summary>
internal sealed class JuteWriter
{
    private readonly List<byte> _bytes = [];

    public JuteWriter Int(int value)
    {
        Span<byte> bytes = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(bytes, value);
        return Raw(bytes);
    }

    public JuteWriter Long(long value) => Int((int)(value >> 32)).Int((int)value);

    public JuteWriter Bool(bool value) => Raw([value ? (byte)1 : (byte)0]);

    public JuteWriter Text(string value) => Buffer(Encoding.UTF8.GetBytes(value));

    public JuteWriter Buffer(byte[] value) => Int(value.Length).Raw(value);

    public JuteWriter Raw(ReadOnlySpan<byte> value)
    {
        _bytes.AddRange(value);
        return this;
    }

    public byte[] ToArray() => [.. _bytes];
}
