using Grpc.Core;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Actions;

/// <summary>What sessions and a named lock are on a database that managers connect to: a manager that falls silent loses the lock, and is not heard any more.</summary>
internal sealed class LeaseTable(TimeProvider time)
{
    public const string RunOut =
        "The lease has expired: it was not renewed in time, or the agent restarted. Another manager may have acted since.";

    private const int MostLeases = 1000;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, (string Holder, TimeSpan Silence, long HeardAt)> _leases = new(
        StringComparer.Ordinal
    );
    private string? _locker;

    /// <exception cref="RpcException">The request is malformed, or its lease has run out.</exception>
    public LeaseState Apply(LeaseRequest request)
    {
        lock (_lock)
        {
            if (request.Step == LeaseStep.LeaseEnd)
            {
                _leases.Remove(request.LeaseId);
            }
            Expire();
            if (request.Step is not (LeaseStep.LeaseLook or LeaseStep.LeaseEnd))
            {
                Hear(request);
            }
            if (request.Step == LeaseStep.LeaseLock)
            {
                _locker ??= request.LeaseId;
            }
            else if (request.Step == LeaseStep.LeaseUnlock && _locker == request.LeaseId)
            {
                _locker = null;
            }
            return new()
            {
                HasLock = _locker == request.LeaseId,
                LockHolder = _locker is null ? "" : _leases[_locker].Holder,
            };
        }
    }

    /// <summary>Whether a lease still lasts.</summary>
    public bool Lasts(string id)
    {
        lock (_lock)
        {
            Expire();
            return _leases.ContainsKey(id);
        }
    }

    private void Hear(LeaseRequest request)
    {
        if (
            request is not { LeaseId.Length: > 0 and <= 100, Holder.Length: <= 200, SilenceMs: > 0 and <= 60_000 }
            || !Enum.IsDefined(request.Step)
        )
        {
            throw new RpcException(
                new(
                    StatusCode.InvalidArgument,
                    "A lease needs a known 'step', a 'lease_id' of 1 to 100 characters, a 'holder' of at most 200, and 'silence_ms' from 1 to 60000."
                )
            );
        }
        if (request.Step != LeaseStep.LeaseOpen && !_leases.ContainsKey(request.LeaseId))
        {
            throw new RpcException(new(StatusCode.FailedPrecondition, RunOut));
        }
        if (request.Step == LeaseStep.LeaseOpen && _leases.Count >= MostLeases)
        {
            throw new RpcException(new(StatusCode.Aborted, $"Too many leases: the limit is {MostLeases}."));
        }
        _leases[request.LeaseId] = (request.Holder, TimeSpan.FromMilliseconds(request.SilenceMs), time.GetTimestamp());
    }

    private void Expire()
    {
        foreach (var (id, lease) in _leases)
        {
            if (time.GetElapsedTime(lease.HeardAt) > lease.Silence)
            {
                _leases.Remove(id);
            }
        }

        if (_locker is not null && !_leases.ContainsKey(_locker))
        {
            _locker = null;
        }
    }
}
