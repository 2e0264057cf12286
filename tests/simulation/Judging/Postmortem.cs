using System.Text;
using System.Text.Json;
using Ham4Db.Simulator.Managers;

namespace Ham4Db.Simulator.Judging;

/// <summary>Reads what an operator would look at after a round that has failed.</summary>
internal static class Postmortem
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    /// <returns>A line for each request, with its path and the response.</returns>
    public static async Task<List<string>> ReadAsync(Site site)
    {
        List<string> lines = [];
        var manager = site.Managers.Find(one => one.Listening is not null) ?? site.Managers[0];
        await AskAsync($"clusters/{site.ClusterId}/topology");
        await AskAsync($"clusters/{site.ClusterId}/desired");
        await AskAsync("audit?limit=200");
        if (await AskAsync("recoveries") is { Status: 200 } recoveries)
        {
            foreach (var recovery in JsonElement.Parse(recoveries.Body).EnumerateArray())
            {
                await AskAsync($"recoveries/{recovery.Text("uid")}");
            }
        }

        return lines;

        async Task<ApiResponse?> AskAsync(string path)
        {
            var response = await manager.CallAsync(path, body: null, RequestTimeout);
            lines.Add($"{path} {Encoding.UTF8.GetString(response?.Body ?? [])}");
            return response;
        }
    }
}
