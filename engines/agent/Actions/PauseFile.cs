using Grpc.Core;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Actions;

/// <summary>The cluster's pause. It is kept outside the data directory, so that no restore undoes it.</summary>
internal sealed class PauseFile(StateStore store)
{
    /// <summary>Why the agent does nothing.</summary>
    public const string Reason = "The cluster is paused. 'ham4db resume' ends that.";

    private const int LongestContent = 8000;

    private readonly Lock _lock = new();
    private volatile StoredPause _stored = store.LoadPause();

    public bool IsActive => _stored.IsActive;

    /// <summary>Null if the cluster has never been paused.</summary>
    public KeptPause? Read() =>
        _stored is { Serial: > 0 } stored
            ? new()
            {
                Serial = stored.Serial,
                IsActive = stored.IsActive,
                Content = stored.Content,
            }
            : null;

    /// <returns>Whether it was stored, because it is newer.</returns>
    /// <exception cref="RpcException">It is too long, or cannot be written.</exception>
    public bool Offer(KeptPause offered)
    {
        if (offered.Content.Length > LongestContent)
        {
            throw new RpcException(
                new Status(StatusCode.InvalidArgument, $"'content' has more than {LongestContent} characters.")
            );
        }

        lock (_lock)
        {
            if (offered.Content.Length == 0 || offered.Serial <= _stored.Serial)
            {
                return false;
            }

            Save(new(offered.Serial, offered.IsActive, offered.Content));
            return true;
        }
    }

    private void Save(StoredPause pause)
    {
        try
        {
            store.SavePause(pause);
            _stored = pause;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new RpcException(
                new Status(StatusCode.Unavailable, $"The pause cannot be stored: {exception.Message}")
            );
        }
    }
}

/// <summary>A <see cref="KeptPause"/> on disk.</summary>
internal sealed record StoredPause(long Serial, bool IsActive, string Content);
