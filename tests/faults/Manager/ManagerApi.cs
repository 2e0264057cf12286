using System.Net.Http.Json;
using System.Text.Json;

namespace Ham4Db.Faults.Tests.Manager;

/// <summary>The product's API, read as any client reads it.</summary>
/// <param name="addresses">Managers that know the same; whichever answers is asked.</param>
internal sealed class ManagerApi(IReadOnlyList<Uri> addresses) : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(70) };
    private int _current;

    /// <exception cref="HttpRequestException">Nobody answers, or one refuses.</exception>
    public async Task<JsonElement> GetAsync(string path)
    {
        for (var left = addresses.Count - 1; ; left--)
        {
            try
            {
                return await _http.GetFromJsonAsync<JsonElement>(At(path)).WaitAsync(Patience);
            }
            catch (Exception exception)
                when (left > 0 && exception is HttpRequestException { StatusCode: null } or TimeoutException)
            {
                _current = (_current + 1) % addresses.Count;
            }
        }
    }

    /// <returns>The status and the beginning of what it said.</returns>
    public async Task<string> PostAsync(string path, object body)
    {
        using var answer = await _http.PostAsJsonAsync(At(path), body);
        var text = await answer.Content.ReadAsStringAsync();
        return $"{(int)answer.StatusCode} {text[..Math.Min(text.Length, 400)]}";
    }

    /// <summary>The cluster that a server belongs to, with all that is known of it; null while it is not known, or nobody answers.</summary>
    public async Task<JsonElement?> FindClusterAsync(string server)
    {
        try
        {
            return await GetAsync($"clusters/{Uri.EscapeDataString(server)}");
        }
        catch (Exception exception) when (exception is HttpRequestException or TimeoutException or JsonException)
        {
            return null;
        }
    }

    private Uri At(string path) => new(new Uri(addresses[_current], "api/v2/"), path);

    public void Dispose() => _http.Dispose();
}
