using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Ham4Db.Engines.Shared.Joining;
using Ham4Db.Engines.Shared.Tls;
using Ham4Db.OpenGaussAgent.Access;
using Ham4Db.OpenGaussAgent.Actions;
using Ham4Db.OpenGaussAgent.Commands;
using Ham4Db.OpenGaussAgent.Configuration;
using Ham4Db.OpenGaussAgent.Fencing;
using Ham4Db.OpenGaussAgent.Hosting;
using Ham4Db.OpenGaussAgent.Instances;
using Ham4Db.OpenGaussAgent.MySql;
using Ham4Db.OpenGaussAgent.PostgreSql;
using Ham4Db.OpenGaussAgent.Protocol;
using MySqlConnector;

namespace Ham4Db.OpenGaussAgent.Joining;

/// <summary>Fetches a joined host's managers, passwords and certificate, and stores them.</summary>
internal sealed class HostSync(AgentOptions options) : IDisposable
{
    private readonly HostFiles _files = new(options.HostFolder);
    private readonly Dictionary<Uri, JoinClient> _clients = [];
    private readonly SemaphoreSlim _turn = new(1);
    private Uri? _preferred;

    /// <summary>Whether the stored settings are those that this process was started with.</summary>
    public bool IsCurrent => File.Exists(_files.Settings) && File.ReadAllText(_files.Settings) == options.HostSettings;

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
            HostFiles.Update(_files.PassFile, HostFiles.PassFileFor(answer));
        }

        if (answer["managers"] is JsonArray { Count: > 0 })
        {
            HostFiles.Update(_files.Settings, _files.SettingsFor(answer, options.Database.Engine));
        }

        if (answer["certificate"] is { } certificate)
        {
            HostFiles.Update(_files.Certificate, $"{certificate}");
            HostFiles.Update(_files.ReloadMark, "");
        }
    }
}
