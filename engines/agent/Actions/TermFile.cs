using Google.Protobuf;
using Grpc.Core;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Actions;

/// <summary>The agent's copy of its cluster's term, from which a manager without a current store learns it.</summary>
internal sealed class TermFile(StateStore store)
{
    private readonly Lock _lock = new();

    /// <summary>The epoch of the latest recovery that the agent has been told of; 0 if the file is damaged.</summary>
    public ulong ReadEpoch()
    {
        lock (_lock)
        {
            return TryLoad()?.Epoch ?? 0;
        }
    }

    /// <summary>Reads the term, or stores a newer one.</summary>
    /// <exception cref="RpcException">The file cannot be read or written.</exception>
    public KeptTerm Keep(KeptTerm offered)
    {
        try
        {
            lock (_lock)
            {
                return offered.Content.IsEmpty ? Read() : Store(offered);
            }
        }
        catch (InvalidDataException exception)
        {
            throw new RpcException(new Status(StatusCode.DataLoss, exception.Message));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new RpcException(
                new Status(StatusCode.Unavailable, $"The term cannot be stored: {exception.Message}")
            );
        }
    }

    private KeptTerm Read()
    {
        var stored = store.LoadTerm();
        return new()
        {
            ClusterId = stored.ClusterId,
            Epoch = stored.Epoch,
            Revision = stored.Revision,
            Content = ByteString.CopyFrom(stored.Content),
        };
    }

    private KeptTerm Store(KeptTerm offered)
    {
        var kept = TryLoad();
        if (
            kept?.ClusterId != offered.ClusterId
            || (offered.Epoch, offered.Revision).CompareTo((kept.Epoch, kept.Revision)) > 0
        )
        {
            kept = new StoredTerm(offered.ClusterId, offered.Epoch, offered.Revision, offered.Content.ToByteArray());
            store.SaveTerm(kept);
        }

        return new()
        {
            ClusterId = kept.ClusterId,
            Epoch = kept.Epoch,
            Revision = kept.Revision,
        };
    }

    // It is only a copy, so a manager's term replaces a damaged one.
    private StoredTerm? TryLoad()
    {
        try
        {
            return store.LoadTerm();
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }
}

/// <summary>A <see cref="KeptTerm"/> on disk.</summary>
internal sealed record StoredTerm(string ClusterId, ulong Epoch, ulong Revision, byte[] Content);
