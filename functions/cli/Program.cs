using System.Runtime.CompilerServices;

namespace Ham4Db.Cli;

internal static class Program
{
    // The native compiler keeps the entry point of a program that the native client refers to, and everything behind it.
    private static Task<int> Main(string[] args) =>
        RuntimeFeature.IsDynamicCodeSupported
            ? CommandLine.RunAsync(args, CliEnvironment.OfProcess())
            : throw new PlatformNotSupportedException("The manager needs the .NET runtime.");
}
