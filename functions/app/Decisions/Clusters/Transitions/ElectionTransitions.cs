namespace Ham4Db.Functions.Decisions;

/// <summary>How the stored decisions follow the agents' elections. Pure.</summary>
internal static class ElectionTransitions
{
    /// <summary>Begins or ends the elections. They begin only on the cluster as it was observed, with no work running.</summary>
    public static ClusterState Set(ClusterState state, SetElections change)
    {
        var isIdle = state is { ActiveRecovery: null, ActiveOperation: null };
        if (
            state.Term is not { } term
            || state.Epoch != change.Epoch
            || !isIdle
            || state.HoldsElections() == change.Election is not null
        )
        {
            return state;
        }

        // The epoch lets this term outrank every copy of the last one.
        return state with
        {
            Epoch = state.Epoch + 1,
            Term = term with { Election = change.Election, Epoch = state.Epoch + 1 },
            HasEndedElections = change.Election is null,
            Desired = state.Desired.AfterPromotion(),
        };
    }

    /// <summary>Takes a term that the agents have elected, unless a later one is known.</summary>
    public static ClusterState Follow(ClusterState state, ElectedTerm elected, DateTimeOffset now)
    {
        if (state.Term is not { Election: { } known } term || elected.Number < known.Number)
        {
            return state;
        }

        // A merge of two managers' decisions can bring back a demotion from an earlier term.
        state = state with { Demoted = [.. state.Demoted.Where(demoted => demoted.Key != elected.Primary)] };
        if (elected.Number == known.Number)
        {
            return state;
        }

        term = term with { Election = known with { Number = elected.Number }, OwedSince = null };
        if (elected.Primary == term.Key)
        {
            return state with { Term = term, Desired = state.Desired.AfterPromotion() };
        }

        var uid = state.ActiveRecovery?.Uid ?? $"term-{elected.Number}";
        var epoch = state.ActiveRecovery is null ? state.Epoch + 1 : state.Epoch;
        var demotion = Demote(term.Key, uid, elected, now);
        return OperationGate.Supersede(state, uid, now) with
        {
            Epoch = epoch,
            Term = term with { Key = elected.Primary, At = now, Epoch = epoch, Process = null, IsClosed = false },
            Desired = state.Desired.AfterPromotion().WithDemoted(term.Key),
            Demoted = [.. state.Demoted.Where(demoted => demoted.Key != term.Key), demotion],
        };
    }

    /// <summary>Notes a member that cannot follow the primary with its data, so that it is exported and rebuilt.</summary>
    public static ClusterState NoteMisfit(ClusterState state, InstanceKey key, DateTimeOffset now)
    {
        var known = state.Demoted.FirstOrDefault(demoted => demoted.Key == key);
        if (
            state.Term is not { Election: { } election } term
            || term.Key == key
            || known is { AwaitsDecision: true }
            || state.IsRebuilding(key)
        )
        {
            return state;
        }

        var demotion = known
            ?? Demote(key, $"term-{election.Number}", new(term.Key, election.Number, MayLoseCommits: false), now);
        return state with
        {
            Demoted = [.. state.Demoted.Where(demoted => demoted.Key != key), demotion with { AwaitsDecision = true }],
        };
    }

    private static DemotedInstance Demote(InstanceKey key, string uid, ElectedTerm elected, DateTimeOffset now) =>
        new()
        {
            Key = key,
            RecoveryUid = uid,
            At = now,
            Successor = elected.Primary,
            WasProtected = true,
            WasLossless = !elected.MayLoseCommits,
            MayHaveCommitted = elected.MayLoseCommits,
        };
}
