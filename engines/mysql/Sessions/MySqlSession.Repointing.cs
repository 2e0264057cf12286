using System.Globalization;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.MySql.Connections;
using Ham4Db.Engines.MySql.Probing;

namespace Ham4Db.Engines.MySql.Sessions;

/// <content>Pointing a replica at another source.</content>
internal sealed partial class MySqlSession
{
    /// <summary>A day of attempts, one each second. MySQL 8.4 gives up after ten of them unless it is told otherwise.</summary>
    private const long ManyAttempts = 86_400;

    private string ByCoordinates => Dialect.IsMariaDb ? "MASTER_USE_GTID = no" : $"{Dialect.Source}_AUTO_POSITION = 0";

    /// <inheritdoc/>
    public async Task RepointAsync(InstanceKey source, RepointOptions how, CancellationToken cancellationToken)
    {
        var asked = source;
        if (options.ReplicationAddress is { } addressOf)
        {
            source = await addressOf(source, cancellationToken);
        }
        var channel = await ReadChannelAsync(cancellationToken);
        if (channel is null)
        {
            await UseNewChannelAsync(how.Channel, cancellationToken);
        }

        // The account of an elected term exists only on that term's primary.
        if (
            how.Credentials is null
            && channel?.User.StartsWith("ham4db_link_", StringComparison.Ordinal) == true
            && options.ReplicationAccount is { } accountOf
        )
        {
            how = how with { Credentials = await accountOf(asked, cancellationToken) };
        }

        if (channel is null || how.WasPrimary)
        {
            await withdrawFence(connection, cancellationToken);
        }

        var useTls = how.UseTls
            ?? (channel is null && how.Tls is null ? await ChooseTlsAsync(asked, cancellationToken) : null);
        var word = Dialect.Source;
        List<string> settings = [$"{word}_HOST = {SqlText.Quote(source.Host)}", $"{word}_PORT = {source.Port}"];
        if (how.Credentials is { } credentials)
        {
            await StopSlowLogAsync(cancellationToken);
            settings.AddRange([
                $"{word}_USER = {SqlText.Quote(credentials.User)}",
                $"{word}_PASSWORD = {SqlText.Quote(credentials.Password)}",
            ]);
        }
        settings.AddRange(TlsSettings(how.Tls, useTls));
        if (channel is null && how.ChannelOptions is { } wanted)
        {
            settings.AddRange(OptionSettings(wanted, isByGtid: how.Position is null));
        }

        if (channel is not null)
        {
            await StopBothAsync(channel, cancellationToken);
        }
        // Followed by GTID, another source makes an applier that is halfway drop what it has begun; how it is positioned cannot be changed meanwhile.
        if (how.Position is null && channel is { UsesOracleGtid: true } && _isHalfway)
        {
            _isHalfway = false;
        }
        else
        {
            await EndApplierAsync(cancellationToken);
            settings.AddRange(Positioning(how.Position));
        }

        // Without TLS, caching_sha2_password cannot log in a replica that does not know the source's key.
        var isPlain = how.Tls is null && !(useTls ?? channel?.UsesTls ?? false);
        if (Dialect.HasGetPublicKey && isPlain)
        {
            settings.Add($"GET_{word}_PUBLIC_KEY = 1");
        }
        if (Dialect.IsMariaDb && how is { WasPrimary: true, Position: null })
        {
            await TakeOwnTransactionsAsPositionAsync(cancellationToken);
        }
        // Found before anything is changed: once it has a source nobody knows any more that it was a primary.
        var lost = how is { WasPrimary: true, Position: null } ? await FindLostAsync(asked, cancellationToken) : "";
        await ChangeSourceAsync(
            [.. settings, .. await LastingSettingsAsync(cancellationToken)],
            asked,
            cancellationToken
        );
        if (lost.Length > 0)
        {
            await FetchLostAsync(asked, lost, cancellationToken);
        }
        if (how is { WasPrimary: true, Position: not null })
        {
            await FetchUpToNowAsync(asked, cancellationToken);
        }
    }

    // A source takes no hash. MySQL masks the password in its logs, and MariaDB lets a session avoid only this one.
    private async Task StopSlowLogAsync(CancellationToken cancellationToken)
    {
        if (Dialect is { IsMariaDb: true, IsBinlogServer: false })
        {
            await RunAsync("hiding a password", "SET SESSION slow_query_log = OFF", cancellationToken);
        }
    }

    /// <summary>Newer servers (MySQL 9, MariaDB 11.8) encrypt unless they are told otherwise, and do not fall back: one that never was a replica is told what its source can do.</summary>
    private async Task<bool?> ChooseTlsAsync(InstanceKey source, CancellationToken cancellationToken)
    {
        var speaksTls = await opener.SpeaksTlsAsync(source, options.ConnectTimeout, cancellationToken);
        // MariaDB may check the certificate once it is told to encrypt: there its own preset holds.
        return speaksTls == true && Dialect.IsMariaDb ? null : speaksTls;
    }

    /// <summary>What a server forgets, or has too small a preset for, whenever it is given another source: how often it tries again, and how often it wants a sign of life.</summary>
    private async Task<IReadOnlyList<string>> LastingSettingsAsync(CancellationToken cancellationToken)
    {
        var word = Dialect.Source;
        var status = (await RunAsync("reading replication", Dialect.ChannelStatus, cancellationToken)).Tables[0];
        var row = Enumerable
            .Range(0, status.Count)
            .FirstOrDefault(index => ChannelReader.NameOf(status, index) == _channel, -1);
        var isNew = row < 0;
        List<string> settings = [];
        // A server that never was a replica would wait a minute after each failed attempt, and commits that need its acknowledgement with it.
        if (isNew)
        {
            settings.Add($"{word}_CONNECT_RETRY = 1");
        }
        if (!Dialect.IsMariaDb)
        {
            var attempts = isNew
                ? 1
                : ServerValues.ParseNumber(
                    status.Find(row, "Source_Retry_Count") ?? status.Find(row, "Master_Retry_Count")
                ) ?? 1;
            // 0 is for ever.
            settings.Add($"{word}_RETRY_COUNT = {(attempts == 0 ? 0 : Math.Max(attempts, ManyAttempts))}");
        }
        if (!isNew && await ReadHeartbeatAsync(status, row, cancellationToken) is { } period)
        {
            settings.Add(string.Create(CultureInfo.InvariantCulture, $"{word}_HEARTBEAT_PERIOD = {period}"));
        }
        return settings;
    }

    /// <summary>Seconds between signs of life of a silent source; null where the server does not tell.</summary>
    private async Task<decimal?> ReadHeartbeatAsync(ResultTable status, int row, CancellationToken cancellationToken)
    {
        var text = status.Find(row, "Slave_heartbeat_period");
        if (!Dialect.IsMariaDb)
        {
            var ofChannel =
                Dialect.ForChannel.Length == 0 ? "" : $" AND Channel_name = {SqlText.Quote(_channel ?? "")}";
            var told = await connection.QueryAsync(
                $"SELECT Heartbeat FROM mysql.slave_master_info WHERE Host <> ''{ofChannel}",
                options.OperationTimeout,
                cancellationToken
            );
            text = told is { Error: null, Tables: [{ Count: 1 }] } ? told.Scalar : null;
        }

        return ChannelOptionReader.Seconds(text);
    }

    private IEnumerable<string> Positioning(BinlogCoordinates? position)
    {
        if (position is not { } at)
        {
            return [Dialect.IsMariaDb ? "MASTER_USE_GTID = slave_pos" : $"{Dialect.Source}_AUTO_POSITION = 1"];
        }
        return at.IsEmpty
            ? throw new InstanceOperationException($"{Key}: the binary log position to start from is unknown")
            : AtCoordinates(at);
    }

    private IEnumerable<string> TlsSettings(ReplicationTls? tls, bool? useTls)
    {
        var word = Dialect.Source;
        if (tls is null)
        {
            if (useTls is { } isOn)
            {
                yield return $"{word}_SSL = {(isOn ? 1 : 0)}";
            }
            yield break;
        }

        yield return $"{word}_SSL = 1";
        foreach (
            var (name, value) in ((string, string)[])
                [
                    ("CA", tls.CaFile),
                    ("CAPATH", tls.CaFolder),
                    ("CERT", tls.CertificateFile),
                    ("KEY", tls.KeyFile),
                    ("CIPHER", tls.Cipher),
                ]
        )
        {
            if (value.Length > 0)
            {
                yield return $"{word}_SSL_{name} = {SqlText.Quote(value)}";
            }
        }
        yield return $"{word}_SSL_VERIFY_SERVER_CERT = {(tls.VerifiesHost ? 1 : 0)}";
    }

    private IEnumerable<string> AtCoordinates(BinlogCoordinates at) =>
        [
            $"{Dialect.Source}_LOG_FILE = {SqlText.Quote(at.File)}",
            $"{Dialect.Source}_LOG_POS = {at.Position}",
            .. Dialect.IsBinlogServer ? Array.Empty<string>() : [ByCoordinates],
        ];

    private Task ChangeSourceAsync(
        IEnumerable<string> settings,
        InstanceKey? source,
        CancellationToken cancellationToken
    ) => DiscardRelayLogAsync("changing the source", ChangeSource(settings), source, cancellationToken);

    private string ChangeSource(IEnumerable<string> settings) =>
        $"{Dialect.ChangeSource} {string.Join(", ", settings)}{Dialect.ForChannel}";
}
