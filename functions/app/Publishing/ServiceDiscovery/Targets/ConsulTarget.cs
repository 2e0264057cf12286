using System.Globalization;
using System.Net;
using System.Text.Json;

namespace Ham4Db.Functions.Publishing;

/// <summary>A datacentre of Consul, over its HTTP API: the keys of a cluster are one transaction.</summary>
/// <param name="http">Makes requests.</param>
/// <param name="address">Where Consul is: scheme, host and port.</param>
/// <param name="token">ACL token; empty for none.</param>
/// <param name="datacentre">The datacentre; empty for the agent's own.</param>
internal sealed class ConsulTarget(HttpJson http, Uri address, string token, string datacentre) : IKeyValueTarget
{
    public string Name =>
        datacentre.Length == 0 ? $"consul {address.Authority}" : $"consul {address.Authority} {datacentre}";

    /// <summary>The datacentres that an agent knows.</summary>
    /// <exception cref="PublishException">It does not tell.</exception>
    public static async Task<IReadOnlyList<string>> DatacentresAsync(
        HttpJson http,
        Uri address,
        string token,
        CancellationToken cancellationToken
    )
    {
        var (status, json) = await http.SendAsync(
            HttpMethod.Get,
            new Uri(address, "/v1/catalog/datacenters"),
            body: null,
            Token(token),
            cancellationToken
        );
        return status == HttpStatusCode.OK && json.ValueKind == JsonValueKind.Array
            ?
            [
                .. json.EnumerateArray()
                    .Where(item => item.ValueKind == JsonValueKind.String)
                    .Select(item => item.GetString()!),
            ]
            : throw new PublishException($"{address.Authority} returned {(int)status} when listing its data centers");
    }

    public async Task<PublishedEpoch> ReadFenceAsync(string fenceKey, CancellationToken cancellationToken)
    {
        var path = "/v1/kv/" + string.Join('/', fenceKey.Split('/').Select(Uri.EscapeDataString));
        var (status, json) = await http.SendAsync(
            HttpMethod.Get,
            Url(path, "consistent"),
            body: null,
            Token(token),
            cancellationToken
        );
        if (status == HttpStatusCode.NotFound)
        {
            return PublishedEpoch.None;
        }
        if (status != HttpStatusCode.OK || json.ValueKind != JsonValueKind.Array || json.GetArrayLength() != 1)
        {
            throw Answered(status, json);
        }
        var value = json[0].GetProperty("Value");
        return new PublishedEpoch(
            value.ValueKind == JsonValueKind.String ? HttpJson.Decode(value.GetString()!) : "",
            json[0].GetProperty("ModifyIndex").GetInt64()
        );
    }

    public async Task<bool> TryWriteAsync(
        string fenceKey,
        PublishedEpoch seen,
        long epoch,
        IReadOnlyList<KeyValuePair<string, string>> pairs,
        CancellationToken cancellationToken
    )
    {
        object[] operations =
        [
            new
            {
                KV = new
                {
                    Verb = "cas",
                    Key = fenceKey,
                    Value = HttpJson.Encode(epoch.ToString(CultureInfo.InvariantCulture)),
                    Index = seen.Version,
                },
            },
            .. pairs.Select(pair => new
            {
                KV = new
                {
                    Verb = "set",
                    pair.Key,
                    Value = HttpJson.Encode(pair.Value),
                },
            }),
        ];
        var (status, json) = await http.SendAsync(
            HttpMethod.Put,
            Url("/v1/txn", ""),
            operations,
            Token(token),
            cancellationToken
        );
        return status switch
        {
            HttpStatusCode.OK => true,
            // Whatever keeps a transaction from being done is a conflict, a missing right too.
            HttpStatusCode.Conflict when Obstacle(json) is { Length: > 0 } obstacle => throw new PublishException(
                $"{Name} did not write {fenceKey[..^PublishedEpoch.Suffix.Length]}: {obstacle}"
            )
            {
                ConcernsOneKey = true,
            },
            HttpStatusCode.Conflict => false,
            _ => throw Answered(status, json),
        };
    }

    /// <summary>Why a transaction was not done, in Consul's words; empty where somebody else was quicker.</summary>
    private static string Obstacle(JsonElement answer) =>
        answer.ValueKind == JsonValueKind.Object
        && answer.TryGetProperty("Errors", out var errors)
        && errors.ValueKind == JsonValueKind.Array
            ? errors
                .EnumerateArray()
                .Select(error => error.TryGetProperty("What", out var what) ? what.ToString() : "")
                .FirstOrDefault(what => !what.Contains("index is stale", StringComparison.Ordinal))
                ?? ""
            : "";

    private static (string, string?) Token(string token) => ("X-Consul-Token", token);

    private Uri Url(string path, string query)
    {
        var parts = new[] { query, datacentre.Length > 0 ? "dc=" + Uri.EscapeDataString(datacentre) : "" }.Where(part =>
            part.Length > 0
        );
        return new Uri(address, $"{path}?{string.Join('&', parts)}".TrimEnd('?'));
    }

    private PublishException Answered(HttpStatusCode status, JsonElement answer) =>
        status == HttpStatusCode.Forbidden
            ? new($"{Name} returned 403: ConsulAclToken may not do this") { ConcernsOneKey = true }
            : new($"{Name} answered {(int)status}{HttpJson.Reason(answer, token)}")
            {
                ConcernsOneKey = (int)status is 301 or 400 or 413,
            };
}
