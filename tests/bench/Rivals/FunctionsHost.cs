namespace Ham4Db.Bench.Rivals;

/// <summary>Starts Ham4Db under the Azure Functions host, which takes its configuration from the environment.</summary>
/// <param name="command">A shell command in which {port} stands for the HTTP port.</param>
internal sealed class FunctionsHost(string command)
{
    public string[] CommandFor(string address, string storage, IReadOnlyDictionary<string, object> settings)
    {
        var port = address.Split(':')[1];
        return
        [
            "env",
            "FUNCTIONS_WORKER_RUNTIME=dotnet-isolated",
            $"AzureWebJobsStorage={storage}",
            $"Ham4Db__Storage={storage}",
            .. settings.Select(setting => $"Ham4Db__{setting.Key}={Format(setting.Value)}"),
            "sh",
            "-c",
            "exec " + command.Replace("{port}", port, StringComparison.Ordinal),
        ];
    }

    private static string Format(object value) =>
        value is IEnumerable<string> list ? string.Join(',', list) : $"{value}";
}
