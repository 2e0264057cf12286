using System.Collections.Concurrent;
using System.IO.Compression;
using System.Text;
using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agents;
using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Fleet;

/// <summary>Stores the term of a protected cluster on its agents, and reads it back. No agent's failure is an error.</summary>
public sealed class AgentTerms(AgentDirectory agents, AgentClient client)
{
    // No manager counts this far, and an epoch has to stay exact in JSON.
    private const ulong HighestEpoch = 1UL << 52;
    private const int LongestCopy = 4 << 20;

    /// <summary>How long a decision waits for the agents' copies.</summary>
    public static readonly TimeSpan ReadTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>How long an agent may take to write the term to its disk.</summary>
    public static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<string, long> _epochs = new(StringComparer.Ordinal);

    /// <summary>The newest epoch of a term that an agent of the cluster was seen to keep. It makes no call.</summary>
    public long EpochOf(string clusterId) => _epochs.GetValueOrDefault(clusterId);

    /// <summary>Offers the term to the members' agents, and returns as soon as a majority has answered.</summary>
    /// <returns>One task for each member, which tells whether its agent has this term or a newer one.</returns>
    public async Task<IReadOnlyList<Task<bool>>> SaveAsync(
        string clusterId,
        ClusterState state,
        IReadOnlyCollection<InstanceKey> members,
        TimeSpan timeout
    )
    {
        var (epoch, revision) = TermCopy.VersionOf(state);
        var term = new KeptTerm
        {
            ClusterId = clusterId,
            Epoch = (ulong)epoch,
            Revision = (ulong)revision,
            Content = Pack(TermCopy.Of(state)),
        };
        List<Task<bool>> saving =
        [
            .. members.Select(async key => await CallAsync(clusterId, key, term, timeout) is not null),
        ];

        var saved = 0;
        await foreach (var answered in Task.WhenEach(saving))
        {
            saved += await answered ? 1 : 0;
            if (saved * 2 > members.Count)
            {
                break;
            }
        }

        return saving;
    }

    /// <summary>Offers the term to the members' agents, and tells whether a majority has it or a newer one.</summary>
    public async Task<bool> TrySaveOnMajorityAsync(
        string clusterId,
        ClusterState state,
        IReadOnlyCollection<InstanceKey> members,
        TimeSpan timeout
    )
    {
        var saving = await SaveAsync(clusterId, state, members, timeout);
        return saving.Count(saved => saved is { IsCompletedSuccessfully: true, Result: true }) * 2 > members.Count;
    }

    /// <summary>Reads the term of a server that has no cluster yet; null if its agent shows none that lists it.</summary>
    public async Task<(string ClusterId, ClusterState Copy)?> FindOwnAsync(InstanceKey key) =>
        await CallAsync(clusterId: "", key, new KeptTerm(), ReadTimeout) is { } kept
        && Unpack(kept) is { Term: not null } copy
        && copy.Desired.Find(key) is not null
            ? (kept.ClusterId, copy)
            : null;

    /// <summary>Reads the term from the members' agents.</summary>
    /// <returns>An entry for each member whose agent has answered; null if it has no copy that can be read.</returns>
    public async Task<IReadOnlyDictionary<InstanceKey, ClusterState?>> ReadAsync(
        string clusterId,
        IReadOnlyCollection<InstanceKey> members,
        TimeSpan timeout
    )
    {
        var answers = await Task.WhenAll(members.Select(key => CallAsync(clusterId, key, new KeptTerm(), timeout)));
        return members
            .Zip(answers)
            .Where(pair => pair.Second is not null)
            .ToDictionary(pair => pair.First, pair => Unpack(pair.Second!));
    }

    /// <summary>Reads the newest copy; null unless a majority of its members has answered.</summary>
    public async Task<ClusterState?> ReadFromMajorityAsync(string clusterId, ClusterState state) =>
        TermCopy.FindNewest(await AskUntilMajorityAsync(clusterId, TermCopy.MembersOf(state), ReadTimeout));

    // A plan repeats itself for every replica, and an agent takes only short messages.
    private static ByteString Pack(ClusterState copy)
    {
        using var packed = new MemoryStream();
        using (var zip = new GZipStream(packed, CompressionLevel.Fastest, leaveOpen: true))
        {
            zip.Write(Encoding.UTF8.GetBytes(FleetJson.Write(copy)));
        }

        return ByteString.CopyFrom(packed.ToArray());
    }

    private static ClusterState? Unpack(KeptTerm kept)
    {
        if (kept.Content.IsEmpty || kept.Epoch >= HighestEpoch)
        {
            return null;
        }

        try
        {
            using var zip = new GZipStream(new MemoryStream(kept.Content.ToByteArray()), CompressionMode.Decompress);
            using var text = new MemoryStream();
            Span<byte> block = stackalloc byte[4096];
            while (text.Length < LongestCopy && zip.Read(block) is > 0 and var length)
            {
                text.Write(block[..length]);
            }

            return TermCopy.Of(FleetJson.Read<ClusterState>(Encoding.UTF8.GetString(text.ToArray())));
        }
        catch (Exception exception) when (exception is InvalidDataException or JsonException)
        {
            return null;
        }
    }

    private async Task<Dictionary<InstanceKey, ClusterState?>> AskUntilMajorityAsync(
        string clusterId,
        IReadOnlyCollection<InstanceKey> members,
        TimeSpan timeout
    )
    {
        Dictionary<InstanceKey, ClusterState?> answers = [];
        var asking = members.Select(async key => (key, await CallAsync(clusterId, key, new KeptTerm(), timeout)));
        await foreach (var answered in Task.WhenEach(asking))
        {
            if (await answered is (var key, { } kept))
            {
                answers[key] = Unpack(kept);
            }
            if (TermCopy.FindNewest(answers) is not null)
            {
                break;
            }
        }
        return answers;
    }

    private async Task<KeptTerm?> CallAsync(string clusterId, InstanceKey key, KeptTerm request, TimeSpan timeout)
    {
        if (agents.Find(key) is not { } agent)
        {
            return null;
        }

        try
        {
            var kept = await client.KeepTermAsync(agent, request, timeout, CancellationToken.None);
            agents.NotePause(key, kept.Pause?.Content);
            if (kept.ClusterId == clusterId && kept.Epoch < HighestEpoch)
            {
                _epochs.AddOrUpdate(clusterId, (long)kept.Epoch, (_, known) => Math.Max(known, (long)kept.Epoch));
            }

            return kept;
        }
        catch (InstanceOperationException exception)
            when (exception.InnerException is RpcException { StatusCode: StatusCode.Unimplemented })
        {
            // An agent of an earlier release keeps no term, and asking again would not help.
            return new KeptTerm();
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            // An agent that rejects the call has stored nothing, so it must not count toward a majority.
            return null;
        }
    }
}
