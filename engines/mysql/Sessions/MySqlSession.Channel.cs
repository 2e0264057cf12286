using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.MySql.Dialects;
using Ham4Db.Engines.MySql.Probing;

namespace Ham4Db.Engines.MySql.Sessions;

/// <content>The channel on which the server follows its cluster. A session keeps to the first one that it finds.</content>
internal sealed partial class MySqlSession
{
    private const int RelayLogWriteFailure = 13122;
    private const int MariaDbRelayLogWriteFailure = 1595;

    private static readonly string[] PrimaryKeyChecks = ["STREAM", "ON", "OFF", "GENERATE"];

    private bool _hasSeveralChannels;
    private string? _channel;
    private MySqlDialect? _channelDialect;

    private async Task<ReplicationStatus?> ReadChannelAsync(CancellationToken cancellationToken)
    {
        var channels = await ReadChannelsAsync(cancellationToken);
        _hasSeveralChannels = channels.Count > 1;
        if (_channel is null && await ClusterChannel.FindAsync(options, Key, channels, cancellationToken) is { } own)
        {
            await UseChannelAsync(own.Channel, cancellationToken);
        }

        return channels.Find(channel => channel.Channel == _channel);
    }

    private async Task<ReplicationStatus> RequireChannelAsync(CancellationToken cancellationToken) =>
        await ReadChannelAsync(cancellationToken)
        ?? throw new InstanceOperationException($"{Key} has no source to replicate from");

    private async Task<List<ReplicationStatus>> ReadChannelsAsync(CancellationToken cancellationToken) =>
        ChannelReader.Read((await RunAsync("reading replication", Dialect.ChannelStatus, cancellationToken)).Tables[0]);

    // All channels share one semi-synchronous state. While ours is stopped, the others cannot read their events.
    private async Task ResumeOtherChannelsAsync(CancellationToken cancellationToken)
    {
        if (!_hasSeveralChannels)
        {
            return;
        }

        var channels = await ReadChannelsAsync(cancellationToken);
        foreach (var broken in channels.Where(other => other.Channel != _channel && IsResumable(other)))
        {
            var name = SqlText.Quote(broken.Channel);
            var start = Dialect.IsMariaDb
                ? $"START SLAVE {name} IO_THREAD"
                : (Dialect with { ForChannel = $" FOR CHANNEL {name}" }).StartReceiver;
            await RunAsync("restarting the receiver of another channel", start, cancellationToken);
        }
    }

    // MariaDB discards the relay log if a receiver starts while its applier is stopped.
    private bool IsResumable(ReplicationStatus channel) =>
        Dialect.IsMariaDb
            ? channel is { ReceiverErrorNumber: MariaDbRelayLogWriteFailure, Applier: ReplicationThreadState.Running }
            : channel.ReceiverErrorNumber == RelayLogWriteFailure;

    /// <summary>Makes the session's statements address a channel.</summary>
    private async Task UseChannelAsync(string name, CancellationToken cancellationToken)
    {
        var isInUse = name == (_channel ?? "");
        _channel = name;
        if (isInUse)
        {
            return;
        }

        if (Dialect.IsMariaDb)
        {
            var statement = $"SET SESSION default_master_connection = {SqlText.Quote(name)}";
            await RunAsync("choosing the channel", statement, cancellationToken);
        }
        else
        {
            _channelDialect = connection.Dialect with { ForChannel = $" FOR CHANNEL {SqlText.Quote(name)}" };
        }
    }

    /// <summary>Chooses the channel to create on a server that does not follow its cluster yet.</summary>
    /// <exception cref="InstanceOperationException">It has a channel from outside, which would keep writing to it.</exception>
    private async Task UseNewChannelAsync(string name, CancellationToken cancellationToken)
    {
        if (await ReadChannelsAsync(cancellationToken) is [var outside, ..])
        {
            throw new InstanceOperationException(
                $"{Key} has a channel from {outside.Source}, which is outside the cluster: remove that channel first"
            );
        }

        await UseChannelAsync(name, cancellationToken);
    }

    /// <summary>The options of CHANGE REPLICATION SOURCE that give a new channel what the cluster's channels have.</summary>
    private IEnumerable<string> OptionSettings(ChannelOptions wanted, bool isByGtid)
    {
        if (wanted.HeartbeatSeconds is { } seconds)
        {
            yield return FormattableString.Invariant($"{Dialect.Source}_HEARTBEAT_PERIOD = {seconds}");
        }

        if (!Dialect.HasChannelOptions)
        {
            yield break;
        }

        if (wanted is { Compression.Length: > 0, ZstdLevel: { } level })
        {
            yield return $"SOURCE_COMPRESSION_ALGORITHMS = {SqlText.Quote(wanted.Compression)}";
            yield return $"SOURCE_ZSTD_COMPRESSION_LEVEL = {level}";
        }

        // GTID_ONLY needs the row format, so it also tells that option where the applier's table cannot be read.
        if (wanted.RequiresRowFormat == true || wanted.IsGtidOnly == true)
        {
            yield return "REQUIRE_ROW_FORMAT = 1";
        }

        if (wanted.IsGtidOnly == true && isByGtid)
        {
            yield return "GTID_ONLY = 1";
        }

        if (Array.Find(PrimaryKeyChecks, word => word == wanted.PrimaryKeyCheck) is { } check)
        {
            yield return $"REQUIRE_TABLE_PRIMARY_KEY_CHECK = {check}";
        }

        if (wanted is { ApplierUser.Length: > 0, ApplierHost: { } host })
        {
            yield return $"PRIVILEGE_CHECKS_USER = {SqlText.Quote(wanted.ApplierUser)}@{SqlText.Quote(host)}";
        }
    }
}
