using System.Reflection;

namespace Ham4Db.TestSupport;

/// <summary>The manager and CLI that a suite starts as a process.</summary>
public static class ManagerProgram
{
    /// <summary>
    /// The <c>ham4db.dll</c> that <c>HAM4DB_PROGRAM</c> names, or else this build's. <c>test.sh</c> names the one from
    /// the packages, which is compiled ahead and so costs less at each of hundreds of starts.
    /// </summary>
    public static string Path =>
        Environment.GetEnvironmentVariable("HAM4DB_PROGRAM")
        ?? typeof(ManagerProgram)
            .Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
            .Single(attribute => attribute.Key == "Service")
            .Value!;
}
