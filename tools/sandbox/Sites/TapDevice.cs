using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Ham4Db.Topologies.Sites;

/// <summary>A network interface whose frames this process reads and writes. It exists until it is disposed.</summary>
internal sealed partial class TapDevice : IDisposable
{
    private const nuint SetInterface = 0x400454CA;
    private const short TapWithoutHeader = 0x1002;
    private const int RequestSize = 40;
    private const int FlagsOffset = 16;
    private const short Readable = 1;
    private const int PollMilliseconds = 100;
    private const int LargestFrame = 2048;

    private readonly SafeFileHandle _handle = File.OpenHandle(
        "/dev/net/tun",
        FileMode.Open,
        FileAccess.ReadWrite,
        FileShare.ReadWrite
    );

    public TapDevice(string name)
    {
        var request = new byte[RequestSize];
        Encoding.ASCII.GetBytes(name).CopyTo(request, 0);
        BitConverter.GetBytes(TapWithoutHeader).CopyTo(request, FlagsOffset);
        if (Control(Descriptor, SetInterface, request) != 0)
        {
            var error = Marshal.GetLastPInvokeErrorMessage();
            _handle.Dispose();
            throw new TopologyException($"The TAP device {name} could not be created: {error}");
        }
    }

    private int Descriptor => (int)_handle.DangerousGetHandle();

    /// <summary>The next frame; null if none arrived within a moment.</summary>
    public byte[]? Receive()
    {
        var wait = new PollRequest(Descriptor, Readable, Happened: 0);
        var frame = new byte[LargestFrame];
        var length = Poll(ref wait, 1, PollMilliseconds) > 0 ? Read(Descriptor, frame, LargestFrame) : 0;
        return length > 0 ? frame[..(int)length] : null;
    }

    /// <summary>Sends a frame, which is dropped if the interface is down.</summary>
    public void Send(byte[] frame) => _ = Write(Descriptor, frame, frame.Length);

    public void Dispose() => _handle.Dispose();

    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static partial int Control(int descriptor, nuint command, [In, Out] byte[] request);

    [LibraryImport("libc", EntryPoint = "poll")]
    private static partial int Poll(ref PollRequest request, nuint count, int milliseconds);

    [LibraryImport("libc", EntryPoint = "read")]
    private static partial nint Read(int descriptor, [Out] byte[] buffer, nint size);

    [LibraryImport("libc", EntryPoint = "write")]
    private static partial nint Write(int descriptor, [In] byte[] buffer, nint size);

    [StructLayout(LayoutKind.Sequential)]
    private record struct PollRequest(int Descriptor, short Events, short Happened);
}
