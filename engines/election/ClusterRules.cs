namespace Ham4Db.Election;

/// <summary>A server of the cluster, with its agent.</summary>
/// <param name="Name">The name that is unique in the cluster.</param>
/// <param name="Host">The address at which the other servers reach it.</param>
/// <param name="Port">The server's port.</param>
/// <param name="Zone">The group of members that can fail together.</param>
/// <param name="Votes">False at a standby site, whose members neither vote, acknowledge nor lead.</param>
public sealed record Member(string Name, string Host, int Port, string Zone = "", bool Votes = true)
{
    /// <summary>False if an operator has ruled out that commits wait for it.</summary>
    public bool Acknowledges { get; init; } = true;

    /// <summary>Its address as a <see cref="Agents.ReplicaRoute.Source"/>.</summary>
    public string Address() => $"{Host}:{Port}";
}

/// <summary>Who votes, and whose acknowledgments a commit waits for.</summary>
/// <param name="Revision">Rises with each change, so that a manager with older rules cannot bring them back.</param>
/// <param name="Members">Every member.</param>
/// <param name="Acknowledgments">The number of replicas that a commit waits for; at least 1.</param>
/// <param name="AcrossZones">Whether only members outside the primary's zone acknowledge.</param>
public sealed record ClusterRules(
    long Revision,
    IReadOnlyList<Member> Members,
    int Acknowledgments = 1,
    bool AcrossZones = false
)
{
    /// <summary>The names of the members that vote.</summary>
    public IEnumerable<string> Voters() => Members.Where(member => member.Votes).Select(member => member.Name);

    /// <summary>Whether other rules differ at most in their revision.</summary>
    public bool AreSameAs(ClusterRules other) =>
        (Acknowledgments, AcrossZones) == (other.Acknowledgments, other.AcrossZones)
        && Members.SequenceEqual(other.Members);

    /// <summary>The member with this name, or null.</summary>
    public Member? Find(string name) => Members.FirstOrDefault(member => member.Name == name);

    /// <summary>The names of the members whose acknowledgments count for a primary; none if it may not lead.</summary>
    public IEnumerable<string> AcknowledgersOf(string primary) =>
        Find(primary) is { Votes: true } leader
            ? Members
                .Where(member =>
                    member is { Votes: true, Acknowledges: true }
                    && member != leader
                    && !(AcrossZones && member.Zone == leader.Zone)
                )
                .Select(member => member.Name)
            : [];

    /// <summary>Whether a primary can commit with the help of these members alone.</summary>
    public bool CanCommit(string primary, Func<string, bool> helps) =>
        AcknowledgersOf(primary).Count(helps) >= Acknowledgments;
}
