using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Protocol;
using Ham4Db.Engines.Shared.Joining;

namespace Ham4Db.Agent.Joining;

/// <summary>Fetches a joined host's managers, passwords and certificate, and stores them.</summary>
internal sealed class HostSync(AgentOptions options) : IDisposable
{
    private readonly HostFiles _files = new(options.HostFolder);
    private readonly Dictionary<Uri, JoinClient> _clients = [];
    private readonly SemaphoreSlim _turn = new(1);
    private Uri? _preferred;

    /// <summary>Whether the stored accounts are those that this process was started with.</summary>
    public bool IsCurrent =>
        JsonNode.DeepEquals(AccountsIn(File.ReadAllText(_files.Settings)), AccountsIn(options.HostSettings));

    /// <param name="renews">Requests a new certificate even if none is due.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="JoinException">No manager has answered with the settings.</exception>
    public async Task RunAsync(bool renews, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            Store(await AskAsync(new() { ["certificateExpiresAt"] = renews ? null : ReadExpiry() }, cancellationToken));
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

    // The passwords come first, because the settings name their accounts.
    private void Store(JsonNode answer)
    {
        if (options.Database.Engine == Engine.Postgresql)
        {
            _files.Update(_files.PassFile, HostFiles.PassFileFor(answer));
        }

        if (JoinClient.TextsOf(answer["managers"]) is [_, ..] managers)
        {
            options.Server.Addresses = managers.ConvertAll(manager => new Uri(manager));
            _files.Update(_files.Settings, _files.SettingsFor(answer, options.Database.Engine));
        }

        if (answer["certificate"] is { } certificate)
        {
            _files.Update(_files.Certificate, $"{certificate}");
            _files.Update(_files.ReloadMark, "");
        }
    }
}
