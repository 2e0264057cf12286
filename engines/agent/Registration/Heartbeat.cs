using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json;
using Ham4Db.Agent.Access;
using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Elections;
using Ham4Db.Agent.Fencing;
using Ham4Db.Agent.Hosting;
using Ham4Db.Agent.Http;
using Ham4Db.Agent.Instances;

namespace Ham4Db.Agent.Registration;

/// <summary>Tells every manager, again and again, where this agent is; an answer is a sign of life of the manager.</summary>
internal sealed class Heartbeat(
    AgentOptions options,
    AgentPorts ports,
    Contacts contacts,
    WriteLease lease,
    ServerProof proof,
    OwnCertificate certificate,
    StateDiskWatch disk,
    PauseFile pause,
    VoterHost votes,
    Watchdogs watchdogs,
    HttpClients clients,
    TimeProvider time,
    ILogger logger
) : BackgroundService
{
    private const int MaxLoggedLength = 600;

    private readonly ConcurrentDictionary<Uri, string> _warnings = new();
    private readonly ConcurrentDictionary<Uri, bool> _isAcceptedBy = new();
    private volatile HttpClient? _client;

    /// <summary>Asks every manager for how long a primary's agent has not requested its write lease.</summary>
    /// <returns>One time for each manager; zero for a manager that does not say.</returns>
    public Task<TimeSpan[]> AskSilenceAsync(string primary, CancellationToken cancellationToken) =>
        Task.WhenAll(
            options.Server.Addresses.Distinct().Select(server => AskSilenceAsync(server, primary, cancellationToken))
        );

    /// <summary>Sends every manager a heartbeat out of turn. One that misses it gets the next regular one.</summary>
    public Task TellNowAsync() => Task.WhenAll(options.Server.Addresses.Distinct().Select(TellNowAsync));

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (options.Server.Addresses.Count == 0)
        {
            return;
        }
        // Not before the ports are known.
        await Task.Yield();
        using var client = NewClient();
        _client = client;
        await (
            options.HostFolder.Length > 0
                ? FollowManagersAsync(client, stoppingToken)
                : Task.WhenAll(options.Server.Addresses.Select(server => TellAsync(client, server, stoppingToken)))
        );
    }

    private async Task<TimeSpan> AskSilenceAsync(Uri server, string primary, CancellationToken cancellationToken)
    {
        if (_client is not { } client || !options.Server.Heartbeat)
        {
            return TimeSpan.Zero;
        }

        try
        {
            using var response = await SendAsync(
                client,
                server,
                Body(lease.State) with
                {
                    SilenceOf = primary,
                },
                cancellationToken
            );
            var answer = await ReadAsync(response, cancellationToken);
            return answer?.SilentMilliseconds is > 0 and var silence
                ? TimeSpan.FromMilliseconds(Math.Min(silence, int.MaxValue))
                : TimeSpan.Zero;
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException or ObjectDisposedException)
        {
            return TimeSpan.Zero;
        }
    }

    private async Task TellNowAsync(Uri server)
    {
        if (_client is not { } client || !options.Server.Heartbeat)
        {
            return;
        }

        try
        {
            using var response = await SendAsync(client, server, Body(lease.State), CancellationToken.None);
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException or ObjectDisposedException)
        {
            // The regular heartbeats report a manager that does not respond.
        }
    }

    // The managers of a joined host come and go while it runs.
    private async Task FollowManagersAsync(HttpClient client, CancellationToken cancellationToken)
    {
        Dictionary<Uri, Task> telling = [];
        while (true)
        {
            foreach (
                var server in options.Server.Addresses.Where(server =>
                    telling.GetValueOrDefault(server) is not { IsCompleted: false }
                )
            )
            {
                telling[server] = TellAsync(client, server, cancellationToken);
            }

            await Task.Delay(TimeSpan.FromSeconds(1), time, cancellationToken);
        }
    }

    private async Task TellAsync(HttpClient client, Uri server, CancellationToken cancellationToken)
    {
        var reached = false;
        using var timer = new PeriodicTimer(options.Server.Interval, time);
        do
        {
            try
            {
                await TellOnceAsync(client, server, cancellationToken);
                contacts.HeardServer();
                _isAcceptedBy[server] = true;
                if (!reached)
                {
                    Log.Registered(logger, server);
                }
                reached = true;
            }
            catch (Exception e)
                when (e is HttpRequestException
                    || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested)
                )
            {
                Log.NotRegistered(logger, server, Explain(e));
                reached = false;
                _isAcceptedBy[server] = false;
            }

            var renews = lease.Peers.Count > 0 && options.Fencing.Renewal < options.Server.Interval;
            var period = renews ? options.Fencing.Renewal : options.Server.Interval;
            if (timer.Period != period)
            {
                timer.Period = period;
            }
        } while (await timer.WaitForNextTickAsync(cancellationToken) && options.Server.Addresses.Contains(server));
    }

    // The first Ham4DB knows no v2, and what one of the two is refused must not keep the other from being told.
    private async Task TellOnceAsync(HttpClient client, Uri server, CancellationToken cancellationToken)
    {
        var root = server.AbsoluteUri.TrimEnd('/');
        var refused = options.Server.Heartbeat
            ? await TryAsync(() => PostAsync(client, server, cancellationToken))
            : null;
        if (!options.Server.OriginalHeartbeat)
        {
            if (refused is not null)
            {
                throw refused;
            }
            return;
        }

        var seconds = ((int)Math.Ceiling(options.Server.Interval.TotalSeconds)).ToString(CultureInfo.InvariantCulture);
        var port = ports.Original > 0 ? ports.Original : ports.Grpc;
        var path =
            $"/api/agent/health/{Uri.EscapeDataString(options.AdvertisedAddress)}/{Uri.EscapeDataString(Environment.MachineName)}/{port}/{seconds}";
        if (
            await TryAsync(() => client.GetAsync(root + path, cancellationToken)) is { } originalRefused
            && (refused is not null || !options.Server.Heartbeat)
        )
        {
            throw refused ?? originalRefused;
        }
    }

    private static Task<HttpResponseMessage> SendAsync(
        HttpClient client,
        Uri server,
        RegistrationBody body,
        CancellationToken cancellationToken
    ) =>
        client.PostAsJsonAsync(
            $"{server.AbsoluteUri.TrimEnd('/')}/api/v2/agents",
            body,
            RegistrationJson.Default.RegistrationBody,
            cancellationToken
        );

    private async Task<HttpResponseMessage> PostAsync(
        HttpClient client,
        Uri server,
        CancellationToken cancellationToken
    )
    {
        var askedAt = time.GetTimestamp();
        var response = await SendAsync(client, server, Body(lease.State), cancellationToken);
        var answer = await ReadAsync(response, cancellationToken);

        // A manager that waits for this lease to expire refuses the whole heartbeat, as agents without a lease require.
        if (response.StatusCode == HttpStatusCode.Conflict && lease.IsRequired)
        {
            lease.HearManager(server, askedAt, new LeaseTerms(LeaseTerms.Withheld, []));
        }
        if (!response.IsSuccessStatusCode)
        {
            var isRemoved = answer?.Detail?.Contains(" was removed. ", StringComparison.Ordinal) == true;
            var hint =
                !isRemoved && response.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden
                    ? " Server:Token must be one of the manager's AccessTokens, with the role agent."
                    : "";
            var reason = $"HTTP {(int)response.StatusCode}: {Clean(answer?.Detail ?? response.ReasonPhrase)}{hint}";
            response.Dispose();

            // A manager with a restored store can remember a removal that is over, so no other may know the host.
            await (isRemoved && !IsAcceptedByAnotherThan(server) ? votes.ResignAsync() : Task.CompletedTask);
            throw new HttpRequestException(reason);
        }

        if (answer?.Server is { } named)
        {
            proof.Hear(named);
        }

        if (answer is not null && options.Fencing.UsesLease)
        {
            lease.HearManager(server, askedAt, answer.Lease);
        }
        var warning = Clean(answer?.Warning);
        if (warning.Length > 0 && warning != _warnings.GetValueOrDefault(server))
        {
            Log.ManagerWarns(logger, server, warning);
        }
        _warnings[server] = warning;
        return response;
    }

    private bool IsAcceptedByAnotherThan(Uri server) =>
        options.Server.Addresses.Except([server]).Any(_isAcceptedBy.GetValueOrDefault);

    private static async Task<RegistrationAnswer?> ReadAsync(
        HttpResponseMessage response,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var content = await response.Content.ReadAsByteArrayAsync(cancellationToken);
            return JsonSerializer.Deserialize(content, RegistrationJson.Default.RegistrationAnswer);
        }
        catch (JsonException)
        {
            // A proxy's page grants nothing.
            return null;
        }
    }

    private static string Explain(Exception exception) =>
        exception is HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError }
            ? $"TLS failed: {exception.GetBaseException().Message.TrimEnd('.')}. Check that the manager uses TLS, and that Server:AuthorityFile holds its CA."
            : exception.Message;

    private static string Clean(string? text) =>
        string.Concat((text ?? "").Where(c => !char.IsControl(c)).Take(MaxLoggedLength));

    private static async Task<HttpRequestException?> TryAsync(Func<Task<HttpResponseMessage>> tell)
    {
        try
        {
            using var answer = await tell();
            answer.EnsureSuccessStatusCode();
            return null;
        }
        catch (HttpRequestException refused)
        {
            return refused;
        }
    }

    private RegistrationBody Body(StoredLease state) =>
        new(
            options.Database.Engine.ToString().ToLowerInvariant(),
            options.AdvertisedAddress,
            options.Database.Port,
            ports.Grpc,
            options.Access.UsesTls,
            options.NodeName,
            options.ClusterName,
            InstanceDescription.AgentVersion,
            options.Server.Interval.TotalSeconds,
            FencingDecision.Bound(options.Fencing, state).TotalSeconds,
            options.Server.Addresses.Count,
            options.Fencing.UsesLease
                ? new(
                    [.. state.Witnesses.Select(witness => witness.Name)],
                    state.IsSuspended,
                    lease.LateWitnesses,
                    lease.UnreachedWitnesses
                )
                : null,
            !proof.IsProven,
            proof.Problem,
            certificate.Files?.FindNearExpiry(time.GetUtcNow()),
            disk.IsFull,
            watchdogs.IsAnyBroken,
            pause.Read()?.Content
        );

    private HttpClient NewClient()
    {
        // Half of the interval: one that hangs must not delay the next.
        var timeout = TimeSpan.FromTicks(Math.Max(options.Server.Interval.Ticks / 2, TimeSpan.TicksPerSecond));
        var client = clients.Create(ManagerTrust.NewHandler(options, time), timeout);
        if (options.Server.Token.Length > 0)
        {
            client.DefaultRequestHeaders.Authorization = new("Bearer", options.Server.Token);
        }
        else if (options.Server.User.Length > 0)
        {
            client.DefaultRequestHeaders.Authorization = new(
                "Basic",
                Convert.ToBase64String(Encoding.UTF8.GetBytes($"{options.Server.User}:{options.Server.Password}"))
            );
        }
        return client;
    }
}
