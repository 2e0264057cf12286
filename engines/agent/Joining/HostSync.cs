using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Ham4Db.Agent.Configuration;
using Ham4Db.Engines.Shared.Joining;
using Ham4Db.Engines.Shared.Tls;

namespace Ham4Db.Agent.Joining;

/// <summary>Fetches a joined host's managers, passwords and certificate, and stores them.</summary>
/// <param name="options">The agent's settings.</param>
/// <param name="trial">Tests new passwords; null to leave the passwords as they are.</param>
internal sealed class HostSync(AgentOptions options, AccountTrial? trial = null) : IDisposable
{
    private const string Untested =
        "Neither this server nor the primary accepts the passwords that the managers have sent, so the agent keeps its own.";

    private readonly HostFiles _files = new(options.HostFolder);
    private readonly string? _loadedAuthority = ReadAuthority(options);
    private readonly Dictionary<Uri, JoinClient> _clients = [];
    private readonly SemaphoreSlim _turn = new(1);
    private Uri? _preferred;

    /// <summary>Whether the stored accounts and the CA are those that this process was started with.</summary>
    public bool IsCurrent =>
        _loadedAuthority == ReadAuthority(options)
        && JsonNode.DeepEquals(AccountsIn(File.ReadAllText(_files.Settings)), AccountsIn(options.HostSettings));

    /// <param name="renews">Requests a new certificate even if none is due.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="JoinException">No manager has answered with the settings, or their passwords do not work.</exception>
    public async Task RunAsync(bool renews, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            var report = new JsonObject { ["certificateExpiresAt"] = renews ? null : ReadExpiry() };
            AddKeysInUse(report);
            var answer = await AskAsync(report, cancellationToken);
            StoreCertificates(answer);
            StoreManagers(answer);
            await StoreAccountsAsync(answer, cancellationToken);
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose()
    {
        _turn.Dispose();
        foreach (var client in _clients.Values)
        {
            client.Dispose();
        }
    }

    private static JsonNode? AccountsIn(string settings) => JsonNode.Parse(settings)?["Database"];

    private static string? ReadAuthority(AgentOptions options)
    {
        var files = new HostFiles(options.HostFolder);
        return options.HostFolder.Length == 0 ? null : files.TryRead(files.Authority);
    }

    // The managers replace their CA only when the running agent and its server have loaded what they were sent.
    private void AddKeysInUse(JsonObject report)
    {
        const string End = "-----END CERTIFICATE-----\n";
        if (trial is null || _loadedAuthority is null || !IsCurrent || File.Exists(_files.ReloadMark))
        {
            return;
        }

        report["trusts"] = AuthorityPin.Of(_loadedAuthority);
        report["issuedBy"] = AuthorityPin.Of(File.ReadAllText(_files.Certificate).Split(End, 2)[^1]);
    }

    private string ReadExpiry()
    {
        using var certificate = X509Certificate2.CreateFromPem(File.ReadAllText(_files.Certificate));
        return certificate.NotAfter.ToUniversalTime().ToString("O", CultureInfo.InvariantCulture);
    }

    private async Task<JsonNode> AskAsync(JsonObject report, CancellationToken cancellationToken)
    {
        var failure = new JoinException("Server:Addresses names no manager.");
        foreach (var manager in options.Server.Addresses.OrderBy(address => address != _preferred).ToList())
        {
            try
            {
                if (!_clients.TryGetValue(manager, out var client))
                {
                    client = new(
                        manager,
                        await File.ReadAllTextAsync(_files.Authority, cancellationToken),
                        options.Server.Token
                    );
                    _clients[manager] = client;
                }

                var answer = await client.SendAsync("host-reports", report, cancellationToken);
                _preferred = manager;
                return answer;
            }
            catch (JoinException exception)
            {
                failure = exception;
            }
        }

        throw failure;
    }

    private void StoreCertificates(JsonNode answer)
    {
        if (
            answer["authority"]?.ToString() is { } authority
            && AuthorityPin.Follows(authority, File.ReadAllText(_files.Authority))
        )
        {
            _files.Update(_files.Authority, authority);
            _files.Update(_files.ReloadMark, "");
        }

        if (answer["certificate"] is { } certificate)
        {
            _files.Update(_files.Certificate, $"{certificate}");
            _files.Update(_files.ReloadMark, "");
        }
    }

    private void StoreManagers(JsonNode answer)
    {
        if (JoinClient.TextsOf(answer["managers"]) is [_, ..] managers)
        {
            options.Server.Addresses = managers.ConvertAll(manager => new Uri(manager));
            _files.SaveManagers(managers);
        }
    }

    // Managers that know no accounts may be new ones that have yet to adopt the cluster.
    private async Task StoreAccountsAsync(JsonNode answer, CancellationToken cancellationToken)
    {
        if (trial is null || HostFiles.AgentLoginIn(answer) is not { } offered)
        {
            return;
        }

        if (
            _files.ReadAgentLogin() is { } present
            && !present.Equals(offered)
            && !await trial.WorksAsync(offered, cancellationToken)
        )
        {
            // This server may be the one that is outdated or down, so the primary decides.
            answer = await AskAsync(
                new() { ["certificateExpiresAt"] = ReadExpiry(), ["wantsProof"] = true },
                cancellationToken
            );
            if ((bool?)answer["areLoginsProven"] != true)
            {
                throw new JoinException(Untested);
            }
        }

        _files.SaveAccounts(answer, options.Database.Engine);
    }
}
