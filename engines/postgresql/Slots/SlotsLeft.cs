using Ham4Db.Engines.PostgreSql.Probing;

namespace Ham4Db.Engines.PostgreSql.Slots;

/// <summary>Where slots of a server that has moved on may still be. Safe for concurrent use.</summary>
internal sealed class SlotsLeft
{
    private readonly Lock _lock = new();
    private readonly Dictionary<LeftSlot, bool> _isGone = [];

    /// <summary>Those that may still be there.</summary>
    public IReadOnlyList<LeftSlot> Open
    {
        get
        {
            lock (_lock)
            {
                return [.. _isGone.Where(slot => !slot.Value).Select(slot => slot.Key)];
            }
        }
    }

    /// <summary>Takes over what a standby that streams says of the sources before.</summary>
    public void Add(ServerFacts facts)
    {
        if (facts.PrimarySlotName.Length == 0)
        {
            return;
        }
        lock (_lock)
        {
            List<LeftSlot> said =
            [
                .. facts
                    .PrimaryConnInfo.Left.Where(left => left.Source != facts.PrimaryConnInfo.Source)
                    .Select(left => new LeftSlot(
                        left,
                        facts.PrimarySlotName,
                        facts.SystemIdentifier,
                        facts.PrimaryConnInfo.Source
                    )),
            ];
            // One that it went back to is in use again.
            foreach (var slot in _isGone.Keys.Except(said).ToList())
            {
                _isGone.Remove(slot);
            }
            foreach (var slot in said)
            {
                _isGone.TryAdd(slot, value: false);
            }
        }
    }

    /// <summary>Takes over one of a server that has become a primary.</summary>
    public void Add(LeftSlot slot)
    {
        lock (_lock)
        {
            _isGone.TryAdd(slot, value: false);
        }
    }

    /// <summary>It is not there any more, or is somebody else's.</summary>
    public void Settle(LeftSlot slot)
    {
        lock (_lock)
        {
            if (_isGone.ContainsKey(slot))
            {
                _isGone[slot] = true;
            }
        }
    }
}
