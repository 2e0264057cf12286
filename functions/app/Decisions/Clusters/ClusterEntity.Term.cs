namespace Ham4Db.Functions.Decisions;

/// <content>Terms that no promotion of this manager begins.</content>
public sealed partial class ClusterEntity
{
    /// <summary>Replaces the decisions about the primary with the agents' copy, unless the store has caught up.</summary>
    /// <returns>Whether it did.</returns>
    public async Task<bool> AdoptTerm(ClusterState copy)
    {
        var isAdopted = false;
        var decided = await DecideAsync(async state =>
        {
            isAdopted = TermCopy.IsNewer(copy, state);
            if (!isAdopted)
            {
                return AdoptionTransitions.KeepRules(state, copy);
            }

            // The resumed recovery reads its timeline, which was lost together with the decisions.
            var adopted = AdoptionTransitions.Adopt(state, copy, Key.ClusterId, Now);
            await PresumeStepsAsync(adopted);
            return adopted;
        });
        if (!isAdopted)
        {
            return false;
        }

        if (decided.LastRecovery is { } last)
        {
            await RecordAsync(last);
        }

        var message = $"The store was behind the agents, and has taken their term: {copy.Term!.Key} is the primary.";
        await store.Audit.AddAsync(
            new AuditRecord(Now, "adopt-term", Key.ClusterId, copy.Term.Key, RecoveryRequest.AutomaticActor, message),
            CancellationToken.None
        );
        return true;
    }

    /// <summary>Makes the server that an operator has chosen the only member.</summary>
    /// <returns>The epoch of the term.</returns>
    public async Task<long> BeginAgain(BeginAgain request)
    {
        var decided = await DecideAsync(state => ResumeTransitions.BeginAgain(state, request, Now));
        return decided.Term is { } term && term.Key == request.Primary && term.Epoch > request.Epoch ? term.Epoch : 0;
    }

    private async Task PresumeStepsAsync(ClusterState state)
    {
        foreach (var step in AdoptionTransitions.PresumeSteps(state, Now))
        {
            await store.Steps.SaveAsync(step, CancellationToken.None);
        }
    }
}
