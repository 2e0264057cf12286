using System.Diagnostics;

namespace Ham4Db.Topologies;

/// <summary>A program that runs beside the servers of a topology, and ends when this process does, however that ends.</summary>
public static class CompanionProcess
{
    /// <summary>Starts one and returns at once.</summary>
    /// <param name="command">The program and its arguments.</param>
    /// <param name="outputFile">What it says; emptied first.</param>
    public static Task<Process> StartAsync(IReadOnlyList<string> command, string outputFile) =>
        ServerLauncher.StartAsync(command, outputFile);
}
