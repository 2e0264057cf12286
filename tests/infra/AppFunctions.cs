using System.Reflection;
using Ham4Db.Functions.Monitoring;

namespace Ham4Db.Infra.Tests;

/// <summary>The functions of the app, as the host knows them.</summary>
internal static class AppFunctions
{
    public static HashSet<string> Names { get; } =
        typeof(Prober)
            .Assembly.GetTypes()
            .SelectMany(type =>
                type.GetMethods(
                    BindingFlags.Public | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly
                )
            )
            .SelectMany(method => method.GetCustomAttributesData())
            .Where(attribute => attribute.AttributeType.Name == "FunctionAttribute")
            .Select(attribute => (string)attribute.ConstructorArguments[0].Value!)
            .ToHashSet();
}
