using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using Ham4Db.Topologies;

namespace Ham4Db.Managers.Tests.Support;

/// <summary>A receiver of webhooks on loopback that counts what comes.</summary>
internal sealed class Inbox : IDisposable
{
    private readonly HttpListener _listener = new();
    private readonly ConcurrentQueue<(string Id, string Type)> _events = new();

    public Inbox()
    {
        Address = $"http://127.0.0.1:{FreePorts.Choose()}/";
        _listener.Prefixes.Add(Address);
        _listener.Start();
        _ = TakeAsync();
    }

    public string Address { get; }

    /// <summary>Kinds of the events that came, in order; one that came twice is there twice.</summary>
    public IReadOnlyList<string> Types => [.. _events.Select(e => e.Type)];

    public void Dispose() => _listener.Close();

    private async Task TakeAsync()
    {
        try
        {
            while (true)
            {
                var context = await _listener.GetContextAsync();
                using var body = await JsonDocument.ParseAsync(context.Request.InputStream);
                _events.Enqueue(
                    (context.Request.Headers["webhook-id"] ?? "", body.RootElement.GetProperty("type").GetString()!)
                );
                context.Response.Close();
            }
        }
        catch (Exception exception) when (exception is HttpListenerException or ObjectDisposedException)
        {
            // It was closed.
        }
    }
}
