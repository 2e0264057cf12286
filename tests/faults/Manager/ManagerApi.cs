using System.Text.Json;

namespace Ham4Db.Faults.Tests.Manager;

/// <summary>The API of one manager, read as any client reads it.</summary>
internal sealed class ManagerApi(Uri address) : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false })
    {
        BaseAddress = new Uri(address, "api/v2/"),
        Timeout = TimeSpan.FromSeconds(70),
    };

    /// <returns>Null if the manager refuses or does not answer.</returns>
    public async Task<JsonElement?> GetAsync(string path)
    {
        using var limit = new CancellationTokenSource(Patience);
        try
        {
            return await _http.GetFromJsonAsync<JsonElement>(path, limit.Token);
        }
        catch (Exception exception)
            when (exception is HttpRequestException or OperationCanceledException or IOException or JsonException)
        {
            return null;
        }
    }

    /// <returns>The status and the beginning of the answer, or why there was none.</returns>
    public async Task<string> PostAsync(string path, object body)
    {
        try
        {
            using var answer = await _http.PostAsJsonAsync(path, body);
            var text = await answer.Content.ReadAsStringAsync();
            return $"{(int)answer.StatusCode} {text[..Math.Min(text.Length, 400)]}";
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException)
        {
            return exception.Message;
        }
    }

    /// <summary>The cluster that a server belongs to; null while it is unknown or the manager does not answer.</summary>
    public Task<JsonElement?> FindClusterAsync(string server) => GetAsync($"clusters/{Uri.EscapeDataString(server)}");

    public void Dispose() => _http.Dispose();
}
