using System.Globalization;
using System.Net;
using System.Text.Json;

namespace Ham4Db.Functions.Publishing;

/// <summary>A cluster of etcd, over its JSON gateway (version 3): the keys of a cluster are one transaction. The first member that answers is asked.</summary>
/// <param name="http">Makes requests.</param>
/// <param name="addresses">Its members: scheme, host and port.</param>
/// <param name="user">User; empty for none.</param>
/// <param name="password">Password.</param>
internal sealed class EtcdTarget(HttpJson http, IReadOnlyList<Uri> addresses, string user, string password)
    : IKeyValueTarget
{
    private static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(250);

    private string? _token;
    private Uri? _lastAnswered;

    public string Name => $"etcd {string.Join(',', addresses.Select(address => address.Authority))}";

    public async Task<PublishedEpoch> ReadFenceAsync(string fenceKey, CancellationToken cancellationToken)
    {
        var json = await RangeAsync(new { key = HttpJson.Encode(fenceKey) }, cancellationToken);
        if (!json.TryGetProperty("kvs", out var found) || found.GetArrayLength() == 0)
        {
            return PublishedEpoch.None;
        }
        var text = found[0].TryGetProperty("value", out var value) ? HttpJson.Decode(value.GetString()!) : "";
        return new PublishedEpoch(
            text,
            long.Parse(found[0].GetProperty("mod_revision").GetString()!, CultureInfo.InvariantCulture)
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
        IEnumerable<KeyValuePair<string, string>> all =
        [
            KeyValuePair.Create(fenceKey, epoch.ToString(CultureInfo.InvariantCulture)),
            .. pairs,
        ];
        var transaction = new
        {
            compare = new[]
            {
                new
                {
                    key = HttpJson.Encode(fenceKey),
                    target = "MOD",
                    result = "EQUAL",
                    mod_revision = seen.Version.ToString(CultureInfo.InvariantCulture),
                },
            },
            success = all.Select(pair => new
            {
                request_put = new { key = HttpJson.Encode(pair.Key), value = HttpJson.Encode(pair.Value) },
            }),
        };
        var json = await PostAsync("/v3/kv/txn", transaction, cancellationToken);
        return json.TryGetProperty("succeeded", out var succeeded) && succeeded.ValueKind == JsonValueKind.True;
    }

    private List<Uri> Members()
    {
        var first = _lastAnswered;
        return [.. addresses.OrderBy(address => address != first)];
    }

    // A slow member does not keep the next one from being asked. A read precedes each write and so chooses its member.
    private async Task<JsonElement> RangeAsync(object body, CancellationToken cancellationToken)
    {
        using var race = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var reads = Members().Select(ReadMemberAsync).ToList();
        PublishException? failure = null;
        try
        {
            await foreach (var read in Task.WhenEach(reads))
            {
                try
                {
                    (_lastAnswered, var json) = await read;
                    return json;
                }
                catch (PublishException exception) when (!exception.ConcernsOneKey)
                {
                    failure = MoreTelling(failure, exception);
                }
            }
        }
        finally
        {
            await race.CancelAsync();
        }

        throw failure!;

        async Task<(Uri Member, JsonElement Json)> ReadMemberAsync(Uri member, int position)
        {
            var stop = race.Token;
            await Task.Delay(HeadStart * position, stop);
            return (member, await PostAsync(member, "/v3/kv/range", body, stop));
        }
    }

    // A member's own answer explains more than another member's network error.
    private static PublishException MoreTelling(PublishException? first, PublishException second) =>
        first is { InnerException: null } ? first : second;

    private async Task<JsonElement> PostAsync(string path, object body, CancellationToken cancellationToken)
    {
        PublishException? failure = null;
        foreach (var address in Members())
        {
            try
            {
                return await PostAsync(address, path, body, cancellationToken);
            }
            catch (PublishException exception) when (!exception.ConcernsOneKey)
            {
                failure = MoreTelling(failure, exception);
            }
        }

        throw failure!;
    }

    private async Task<JsonElement> PostAsync(
        Uri address,
        string path,
        object body,
        CancellationToken cancellationToken
    )
    {
        for (var attempt = 1; ; attempt++)
        {
            if (user.Length > 0)
            {
                _token ??= await LogInAsync(address, cancellationToken);
            }
            var (status, json) = await http.SendAsync(
                HttpMethod.Post,
                new Uri(address, path),
                body,
                ("Authorization", _token),
                cancellationToken
            );
            if (status == HttpStatusCode.OK && json.ValueKind == JsonValueKind.Object)
            {
                return json;
            }
            // A token lives for minutes.
            if (user.Length == 0 || attempt == 2)
            {
                throw new PublishException(
                    $"etcd {address.Authority} returned {(int)status}{HttpJson.Reason(json, _token)}"
                )
                {
                    ConcernsOneKey = status == HttpStatusCode.Forbidden,
                };
            }
            _token = null;
        }
    }

    private async Task<string> LogInAsync(Uri address, CancellationToken cancellationToken)
    {
        var (status, json) = await http.SendAsync(
            HttpMethod.Post,
            new Uri(address, "/v3/auth/authenticate"),
            new { name = user, password },
            default,
            cancellationToken
        );
        return
            status == HttpStatusCode.OK
            && json.ValueKind == JsonValueKind.Object
            && json.TryGetProperty("token", out var token)
            ? token.GetString()!
            : throw new PublishException(
                $"etcd {address.Authority} does not accept EtcdUser and EtcdPassword ({(int)status}){HttpJson.Reason(json, password)}"
            );
    }
}
