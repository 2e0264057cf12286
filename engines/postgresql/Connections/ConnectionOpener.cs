using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Sockets;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.Shared;
using Npgsql;
using Npgsql.Replication;

namespace Ham4Db.Engines.PostgreSql.Connections;

/// <summary>Opens connections, to allowed addresses only.</summary>
internal sealed class ConnectionOpener(PostgreSqlEngineOptions options)
{
    private const string VerifyHost = "verify-full";

    private readonly ConcurrentDictionary<
        (InstanceKey Key, string Host, (string, string)? Account),
        NpgsqlDataSource
    > _sources = new();

    /// <summary>Connects and logs in within <paramref name="timeout"/>, however long the server hangs.</summary>
    /// <exception cref="InstanceUnreachableException">It did not work; the failure says why.</exception>
    public async Task<ServerConnection> OpenAsync(
        InstanceKey key,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        if (RefusalOf(key) is { } refusal)
        {
            throw new InstanceUnreachableException(refusal);
        }
        var started = Stopwatch.GetTimestamp();
        var hosts = await FindAsync(key, timeout, cancellationToken);
        for (var next = 0; ; next++)
        {
            try
            {
                return await OpenAsync(
                    key,
                    hosts[next],
                    (timeout - Stopwatch.GetElapsedTime(started)) / (hosts.Length - next),
                    timeout,
                    cancellationToken
                );
            }
            catch (InstanceUnreachableException exception)
                when (next < hosts.Length - 1
                    && exception.Failure.Kind is ProbeFailureKind.Refused or ProbeFailureKind.Timeout
                )
            {
                // The name has another address.
            }
        }
    }

    /// <summary>Opens and closes a physical replication connection, for which <c>pg_hba.conf</c> has its own lines.</summary>
    /// <exception cref="InstanceUnreachableException">The server did not accept it.</exception>
    public async Task OpenReplicationAsync(InstanceKey key, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (RefusalOf(key) is { } refusal)
        {
            throw new InstanceUnreachableException(refusal);
        }

        var hosts = await FindAsync(key, timeout, cancellationToken);
        var settings = new NpgsqlConnectionStringBuilder(ConnectionString(key, hosts[0]))
        {
            Timeout = (int)Math.Ceiling(timeout.TotalSeconds),
        };
        await using var connection = new PhysicalReplicationConnection(settings.ConnectionString);
        try
        {
            await connection.Open(cancellationToken);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            throw FailureClassifier.Unreachable(key, exception, timeout);
        }
    }

    /// <summary>Waits until packets reach an allowed address of the server, and says whether they do.</summary>
    public async Task<bool> AwaitRouteAsync(InstanceKey key, TimeSpan limit)
    {
        if (RefusalOf(key) is { } refusal)
        {
            throw new InstanceUnreachableException(refusal);
        }

        var addresses = await FindAsync(key, limit, CancellationToken.None);
        return await TcpRoute.WaitAsync(addresses, key.Port, limit);
    }

    // A name server may answer otherwise the next time: what was checked is connected to, and not the name, unless the certificate has to name the host.
    private async Task<string[]> FindAsync(InstanceKey key, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (options.AddressesOf is null)
        {
            return [key.Host];
        }
        try
        {
            var addresses = await options
                .AddressesOf(key, cancellationToken)
                .AsTask()
                .WaitAsync(timeout > TimeSpan.Zero ? timeout : TimeSpan.FromMilliseconds(1), cancellationToken);
            return SslModeOf(key) == VerifyHost ? [key.Host] : [.. addresses.Select(address => address.ToString())];
        }
        catch (Exception exception) when (exception is SocketException or TimeoutException)
        {
            throw FailureClassifier.Unreachable(key, exception, timeout);
        }
    }

    private async Task<ServerConnection> OpenAsync(
        InstanceKey key,
        string host,
        TimeSpan left,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var connection = _sources
            .GetOrAdd((key, host, options.AccountFor(key)), target => SourceOf(target.Key, target.Host))
            .CreateConnection();
        var opening = connection.OpenAsync(CancellationToken.None);
        try
        {
            await opening.WaitAsync(left > TimeSpan.Zero ? left : TimeSpan.FromMilliseconds(1), cancellationToken);
            return new ServerConnection(key, connection);
        }
        catch (Exception exception)
        {
            _ = opening.ContinueWith(
                task =>
                {
                    _ = task.Exception;
                    connection.Dispose();
                },
                TaskScheduler.Default
            );
            if (exception is OperationCanceledException && cancellationToken.IsCancellationRequested)
            {
                throw;
            }
            throw FailureClassifier.Unreachable(key, exception, timeout);
        }
    }

    // The driver reads a comma as a list of servers and a slash as a local socket; a server's word must lead to neither.
    private ProbeFailure? RefusalOf(InstanceKey key)
    {
        if (!key.IsValid || !key.Host.All(c => char.IsLetterOrDigit(c) || c is '.' or '-' or '_' or ':' or '%'))
        {
            return new(ProbeFailureKind.UnknownHost, $"{FailureClassifier.Clean(key.ToString())} is not an address");
        }
        return options.RefusalFor?.Invoke(key) is { } reason ? new(ProbeFailureKind.NotAllowed, reason) : null;
    }

    // Answers are asked for as text: the server's types need not be known, which saves a look at its catalogue.
    private NpgsqlDataSource SourceOf(InstanceKey key, string host) =>
        new NpgsqlDataSourceBuilder(ConnectionString(key, host))
            .ConfigureTypeLoading(types => types.EnableTypeLoading(false))
            .Build();

    private string SslModeOf(InstanceKey key) =>
        options.AuthorityFileFor(key).Length > 0 ? VerifyHost : options.SslMode;

    private string ConnectionString(InstanceKey key, string host)
    {
        var (user, password) = options.AccountFor(key) ?? (options.User, options.Password);
        var builder = new NpgsqlConnectionStringBuilder
        {
            Host = host,
            Port = key.Port,
            Database = options.Database,
            Username = user,
            Password = password,
            ApplicationName = "ham4db",
            SslMode = Enum.Parse<SslMode>(SslModeOf(key).Replace("-", "", StringComparison.Ordinal), ignoreCase: true),
            Pooling = false,
            Enlist = false,
            Multiplexing = false,
            IncludeErrorDetail = false,
            // A caller waits only for its own timeout. The abandoned attempt ends later.
            Timeout = 30,
            CommandTimeout = 0,
            // A server that hangs does not answer a request to cancel either.
            CancellationTimeout = -1,
            // Literals are quoted by doubling the quote alone. A standby refuses serializable transactions.
            Options = @"-c standard_conforming_strings=on -c default_transaction_isolation=read\ committed",
        };
        var authorityFile = options.AuthorityFileFor(key) is { Length: > 0 } own ? own : options.RootCertificateFile;
        if (authorityFile.Length > 0)
        {
            builder.RootCertificate = authorityFile;
        }
        return builder.ConnectionString;
    }
}
