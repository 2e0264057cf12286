using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.MySql.Dialects;
using Ham4Db.Engines.MySql.Probing;
using Ham4Db.Engines.Shared;
using MySqlConnector;

namespace Ham4Db.Engines.MySql.Connections;

/// <summary>Opens connections, to allowed addresses only.</summary>
internal sealed class ConnectionOpener(MySqlEngineOptions options)
{
    /// <summary>How long a server whose TLS did not work is spoken to without it, before that is tried again.</summary>
    private static readonly TimeSpan PlainFor = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<InstanceKey, long> _plainSince = new();

    /// <summary>Connects and logs in within <paramref name="timeout"/>, however long the server hangs.</summary>
    /// <exception cref="InstanceUnreachableException">It did not work; the failure says why.</exception>
    public async Task<ServerConnection> OpenAsync(
        InstanceKey key,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        timeout = TimeLeft.AtLeastSome(timeout);
        if (RefusalOf(key) is { } refusal)
        {
            throw new InstanceUnreachableException(refusal);
        }
        var tlsMode = TlsModeOf(key);
        if (tlsMode != TlsMode.Preferred)
        {
            return await OpenAsync(key, tlsMode, timeout, cancellationToken);
        }
        if (_plainSince.TryGetValue(key, out var since) && Stopwatch.GetElapsedTime(since) < PlainFor)
        {
            return await OpenAsync(key, TlsMode.Disabled, timeout, cancellationToken);
        }
        var started = Stopwatch.GetTimestamp();
        try
        {
            return await OpenAsync(key, TlsMode.Preferred, timeout, cancellationToken);
        }
        catch (InstanceUnreachableException exception) when (FailureClassifier.IsTlsFailure(exception.InnerException))
        {
            // It offers TLS that we cannot speak, such as that of an old version.
            var opened = await OpenAsync(
                key,
                TlsMode.Disabled,
                timeout - Stopwatch.GetElapsedTime(started),
                cancellationToken
            );
            _plainSince[key] = Stopwatch.GetTimestamp();
            return opened;
        }
    }

    /// <summary>Whether a server encrypts connections; null when it cannot be asked.</summary>
    public async Task<bool?> SpeaksTlsAsync(InstanceKey key, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (RefusalOf(key) is not null)
        {
            return null;
        }
        try
        {
            using var connection = await OpenAsync(
                key,
                TlsModeOf(key) is not TlsMode.Disabled and var tlsMode ? tlsMode : TlsMode.Preferred,
                timeout,
                cancellationToken
            );
            var answer = await connection.QueryAsync(
                "SHOW SESSION STATUS LIKE 'Ssl_cipher'",
                timeout,
                cancellationToken
            );
            return answer is { Error: null, Tables: [{ Count: > 0 } table] } ? table.At(0, 1) is { Length: > 0 } : null;
        }
        catch (InstanceUnreachableException)
        {
            return null;
        }
    }

    private async Task<ServerConnection> OpenAsync(
        InstanceKey key,
        TlsMode tlsMode,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        timeout = TimeLeft.AtLeastSome(timeout);
        var started = Stopwatch.GetTimestamp();
        var addresses = await FindAsync(key, timeout, cancellationToken);
        var connection = new MySqlConnection(
            ConnectionString(key, addresses, tlsMode, timeout - Stopwatch.GetElapsedTime(started))
        );
        var opening = connection.OpenAsync(CancellationToken.None);
        try
        {
            await opening.WaitAsync(
                TimeLeft.AtLeastSome(timeout - Stopwatch.GetElapsedTime(started)),
                cancellationToken
            );
        }
        catch (Exception exception)
        {
            Discard(connection, opening);
            if (exception is OperationCanceledException && cancellationToken.IsCancellationRequested)
            {
                throw;
            }
            throw await ExplainAsync(key, addresses, exception, timeout, timeout - Stopwatch.GetElapsedTime(started));
        }

        var opened = new ServerConnection(
            key,
            connection,
            DialectTable.For(ServerVersion.Parse(connection.ServerVersion))
        );
        if (options.DetectBinlogServers && !opened.Dialect.IsBinlogServer)
        {
            opened = await RecognizeAsync(
                key,
                connection,
                opened,
                timeout - Stopwatch.GetElapsedTime(started),
                cancellationToken
            );
        }
        if (!opened.Dialect.IsBinlogServer)
        {
            opened.BeginWith(opened.Dialect.OwnSettings);
        }
        return opened;
    }

    private static async Task<ServerConnection> RecognizeAsync(
        InstanceKey key,
        MySqlConnection connection,
        ServerConnection opened,
        TimeSpan left,
        CancellationToken cancellationToken
    )
    {
        var answer = await opened.QueryAsync(BinlogServerProbe.Detection, left, cancellationToken);
        return answer.Tables is [{ Count: > 0 }, ..]
            ? new ServerConnection(key, connection, DialectTable.BinlogServer)
            : opened;
    }

    private ProbeFailure? RefusalOf(InstanceKey key)
    {
        // The driver reads a comma as a list of servers and a slash as a local socket; a server's word must lead to neither.
        if (!key.IsValid || !key.Host.All(c => char.IsLetterOrDigit(c) || c is '.' or '-' or '_' or ':' or '%'))
        {
            return new(ProbeFailureKind.UnknownHost, $"{FailureClassifier.Clean(key.ToString())} is not an address");
        }
        return options.RefusalFor?.Invoke(key) is { } reason ? new(ProbeFailureKind.NotAllowed, reason) : null;
    }

    /// <summary>Waits until packets reach an allowed address of the server, and says whether they do.</summary>
    public async Task<bool> AwaitRouteAsync(InstanceKey key, TimeSpan limit)
    {
        if (RefusalOf(key) is { } refusal)
        {
            throw new InstanceUnreachableException(refusal);
        }

        var addresses = await FindAsync(key, limit, CancellationToken.None);
        return await TcpRoute.WaitAsync(
            addresses is null ? [key.Host] : [.. addresses.Select(address => address.ToString())],
            key.Port,
            limit
        );
    }

    // A name server may answer otherwise the next time: what was checked is connected to, and not the name.
    private async Task<IPAddress[]?> FindAsync(InstanceKey key, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (options.AddressesOf is null)
        {
            return null;
        }
        try
        {
            return await options.AddressesOf(key, cancellationToken).AsTask().WaitAsync(timeout, cancellationToken);
        }
        catch (Exception exception) when (exception is SocketException or TimeoutException)
        {
            throw FailureClassifier.Unreachable(key, exception, timeout);
        }
    }

    private static void Discard(MySqlConnection connection, Task opening) =>
        _ = opening.ContinueWith(
            task =>
            {
                _ = task.Exception;
                connection.Dispose();
            },
            TaskScheduler.Default
        );

    /// <summary>The driver swallows why a connection could not be made; one plain connect tells.</summary>
    private static async Task<InstanceUnreachableException> ExplainAsync(
        InstanceKey key,
        IPAddress[]? addresses,
        Exception exception,
        TimeSpan timeout,
        TimeSpan left
    )
    {
        if (
            exception is MySqlException { ErrorCode: MySqlErrorCode.UnableToConnectToHost, InnerException: null }
            && !exception.Message.Contains("Timeout", StringComparison.Ordinal)
        )
        {
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            try
            {
                await (
                    addresses is null
                        ? socket.ConnectAsync(key.Host, key.Port)
                        : socket.ConnectAsync(addresses, key.Port)
                ).WaitAsync(TimeLeft.AtLeastSome(left));
            }
            catch (SocketException socketException)
            {
                return new(FailureClassifier.OfSocket(key, socketException.SocketErrorCode, timeout), exception);
            }
            catch (TimeoutException)
            {
                return new(FailureClassifier.Timeout(key, timeout), exception);
            }
        }

        return FailureClassifier.Unreachable(key, exception, timeout);
    }

    private string ConnectionString(InstanceKey key, IPAddress[]? addresses, TlsMode tlsMode, TimeSpan timeout)
    {
        var account = options.AccountFor?.Invoke(key) ?? new MySqlAccount(options.User, options.Password);
        var builder = new MySqlConnectionStringBuilder
        {
            // If the certificate must name the host, no other server gets the password, even if the name now resolves elsewhere.
            Server =
                addresses is null || tlsMode == TlsMode.VerifyHost
                    ? key.Host
                    : string.Join(',', addresses.Select(address => address.ToString())),
            Port = (uint)key.Port,
            UserID = account.User,
            Password = account.Password,
            ApplicationName = "ham4db",
            SslMode = Ssl(tlsMode),
            AllowPublicKeyRetrieval = options.AllowPublicKeyRetrieval,
            AllowLoadLocalInfile = false,
            AllowUserVariables = true,
            AllowZeroDateTime = true,
            TreatTinyAsBoolean = false,
            AutoEnlist = false,
            Pooling = false,
            Pipelining = false,
            ServerRedirectionMode = MySqlServerRedirectionMode.Disabled,
            ConnectionTimeout = (uint)Math.Max(1, Math.Ceiling(timeout.TotalSeconds)),
            CancellationTimeout = -1,
            Keepalive = 15,
        };
        var authorityFile = options.AuthorityFileFor(key) is { Length: > 0 } own ? own : options.TlsCaFile;
        if (authorityFile.Length > 0)
        {
            builder.SslCa = authorityFile;
        }
        if (options.TlsCertificateFile.Length > 0)
        {
            builder.SslCert = options.TlsCertificateFile;
        }
        if (options.TlsKeyFile.Length > 0)
        {
            builder.SslKey = options.TlsKeyFile;
        }
        return builder.ConnectionString;
    }

    private TlsMode TlsModeOf(InstanceKey key) =>
        options.AuthorityFileFor(key).Length > 0 ? TlsMode.VerifyHost : options.TlsMode;

    private static MySqlSslMode Ssl(TlsMode mode) =>
        mode switch
        {
            TlsMode.Disabled => MySqlSslMode.Disabled,
            TlsMode.Required => MySqlSslMode.Required,
            TlsMode.VerifyCertificate => MySqlSslMode.VerifyCA,
            TlsMode.VerifyHost => MySqlSslMode.VerifyFull,
            _ => MySqlSslMode.Preferred,
        };
}
