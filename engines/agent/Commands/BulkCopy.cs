using System.Buffers;
using System.IO.Pipes;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Ham4Db.Agent.Commands;

/// <summary>Copies a large stream from or to a program in blocks, because each small write wakes several threads.</summary>
internal static partial class BulkCopy
{
    /// <summary>This is also the largest pipe that Linux grants an ordinary account by default.</summary>
    public const int BlockBytes = 1 << 20;

    private const int SetPipeSize = 1031;

    /// <exception cref="OperationCanceledException">The destination has taken no block for <paramref name="longestStall"/>.</exception>
    public static async Task RunAsync(
        Stream source,
        Stream destination,
        TimeSpan longestStall,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        EnlargePipe(source);
        EnlargePipe(destination);
        using var block = MemoryPool<byte>.Shared.Rent(BlockBytes);
        int count;
        do
        {
            count = await source.ReadAtLeastAsync(
                block.Memory,
                BlockBytes / 2,
                throwOnEndOfStream: false,
                cancellationToken
            );
            using var limit = new CancellationTokenSource(longestStall, time);
            using var stall = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
            await destination.WriteAsync(block.Memory[..count], stall.Token);
        } while (count > 0);
    }

    // If the kernel refuses, the copy is only slower.
    private static void EnlargePipe(Stream stream)
    {
        if (stream is PipeStream pipe)
        {
            _ = Control(pipe.SafePipeHandle, SetPipeSize, BlockBytes);
        }
    }

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int Control(SafePipeHandle pipe, int command, int argument);
}
