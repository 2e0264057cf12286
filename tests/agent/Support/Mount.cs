using System.Diagnostics;

namespace Ham4Db.Agent.Tests.Support;

/// <summary>A mount that lasts for one test. It needs root.</summary>
internal sealed class Mount(string folder) : IAsyncDisposable
{
    public static async Task<Mount> CreateAsync(string folder, params string[] arguments)
    {
        await RunAsync("mount", [.. arguments, folder]);
        return new(folder);
    }

    public async ValueTask DisposeAsync() => await RunAsync("umount", [folder]);

    private static async Task RunAsync(string program, string[] arguments)
    {
        using var process = Process.Start(program, arguments);
        await process.WaitForExitAsync(CancellationToken.None);
        Assert.Equal(0, process.ExitCode);
    }
}
