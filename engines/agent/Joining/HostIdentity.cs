using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Ham4Db.Engines.Shared.Joining;
using Ham4Db.Engines.Shared.Tls;

namespace Ham4Db.Agent.Joining;

/// <summary>The key and the token that a host makes for itself. The key never leaves it.</summary>
internal sealed record HostIdentity(string Name, string KeyPem, string Token)
{
    private static readonly HostFiles Files = new(AuthorityPin.HostFolder);

    /// <summary>A host that repeats the command keeps its identity, unless the managers have revoked it.</summary>
    public static async Task<HostIdentity> ReadOrCreateAsync(string name, string? earlierToken, JoinClient manager)
    {
        if (
            earlierToken is not null
            && Files.TryRead(Files.Key) is { } earlierKey
            && PemEncoding.TryFind(earlierKey, out _)
            && await IsAcceptedAsync(earlierToken, manager)
        )
        {
            return new(name, earlierKey, earlierToken);
        }

        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return new(
            name,
            key.ExportPkcs8PrivateKeyPem() + "\n",
            $"{name}/{RandomNumberGenerator.GetHexString(64, lowercase: true)}"
        );
    }

    public JsonObject ToRequest(string joinToken, LocalServer server)
    {
        using var key = ECDsa.Create();
        key.ImportFromPem(KeyPem);
        return new()
        {
            ["token"] = joinToken,
            ["name"] = Name,
            ["engine"] = server.Product,
            ["port"] = server.Port,
            ["publicKey"] = Convert.ToBase64String(key.ExportSubjectPublicKeyInfo()),
            ["hostToken"] = Token,
        };
    }

    /// <returns>Whether the identity, the CA or the managers are new.</returns>
    public async Task<bool> SaveAsync(string authority, JsonNode answer, string[] account)
    {
        await SystemSetup.CreatePrivateFolderAsync(AuthorityPin.HostFolder, account);
        var isChanged = Files.Update(Files.Authority, authority);
        Files.Update(Files.Certificate, $"{answer["certificate"]}");
        isChanged |= Files.Update(Files.Key, KeyPem);
        isChanged |= Files.SaveManagers(JoinClient.TextsOf(answer["managers"]));
        Files.Update(Files.ReloadMark, "");
        return isChanged;
    }

    public override string ToString() => Name;

    private static async Task<bool> IsAcceptedAsync(string token, JoinClient manager)
    {
        try
        {
            using var client = new JoinClient(manager.Manager, manager.Authority, token);
            await client.SendAsync("me", body: null, CancellationToken.None);
            return true;
        }
        catch (JoinException exception) when (!exception.IsUnreachable)
        {
            return false;
        }
    }
}
