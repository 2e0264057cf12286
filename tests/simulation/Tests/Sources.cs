using System.Reflection;

namespace Ham4Db.Simulator.Tests;

/// <summary>The files of this project.</summary>
internal static class Sources
{
    public static string PathOf(string name)
    {
        var attributes = typeof(Sources).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>();
        return Path.Combine(attributes.Single(attribute => attribute.Key == "Sources").Value!, name);
    }
}
