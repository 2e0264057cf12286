using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Ham4Db.Cli.Client;

/// <summary>How the API's JSON is read: the older interfaces begin names with capitals, the newer ones do not.</summary>
internal static class ApiJson
{
    public static JsonSerializerOptions Options { get; } = Create();

    // The full program uses the generated code too, so that both programs read a response in the same way.
    private static JsonSerializerOptions Create()
    {
        var options = new JsonSerializerOptions(JsonSerializerDefaults.Web) { TypeInfoResolver = QuickJson.Default };
        if (JsonSerializer.IsReflectionEnabledByDefault)
        {
            AddReflection(options);
        }

        return options;
    }

    private static void AddReflection(JsonSerializerOptions options)
    {
        options.TypeInfoResolverChain.Add(new DefaultJsonTypeInfoResolver());
        options.Converters.Add(new JsonStringEnumConverter());
    }
}
