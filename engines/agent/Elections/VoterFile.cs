using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Fencing;
using Ham4Db.Election.Agents;

namespace Ham4Db.Agent.Elections;

/// <summary>The account with which a member replicates.</summary>
/// <param name="User">The user name.</param>
/// <param name="Password">The password.</param>
/// <param name="Tls">The options that encrypt a MySQL or MariaDB link.</param>
internal sealed record StoredLink(string User, string Password, IReadOnlyDictionary<string, string> Tls)
{
    public bool IsSameAs(StoredLink other) =>
        (User, Password) == (other.User, other.Password)
        && Tls.Count == other.Tls.Count
        && !Tls.Except(other.Tls).Any();

    public override string ToString() => User;
}

/// <summary>What an agent must not forget of its cluster's elections.</summary>
/// <param name="Format">The version of this file.</param>
/// <param name="Member">The server's name in the records.</param>
/// <param name="State">Its promises and duties.</param>
/// <param name="Link">Its replication account; null until a manager has sent one.</param>
internal sealed record StoredVoter(int Format, string Member, VoterState State, StoredLink? Link)
{
    public const int CurrentFormat = 1;

    /// <summary>The latest term whose links may have an earlier account than <see cref="Link"/>; null for none.</summary>
    public long? OutdatedTerm { get; init; }

    /// <summary>The name under which the host had joined when it became this voter; null if it had not joined.</summary>
    public string? JoinedAs { get; init; }
}

/// <summary>The agent's <c>voter.json</c>. An agent that no manager has asked to vote has none.</summary>
internal sealed class VoterFile(StateStore store)
{
    private readonly Lock _lock = new();

    public StoredVoter? Stored { get; private set; } = store.LoadVoter();

    /// <summary>Whether only the elections may change the server's role.</summary>
    public bool IsEnrolled => Stored is { State.IsEnrolled: true };

    /// <summary>Whether the elections keep a server process from committing, so that it needs no <see cref="WriteLease"/>.</summary>
    public bool IsClosed(Func<string> process) =>
        Stored is { State: { IsEnrolled: true } state }
        && (state.Duty != Duty.Lead || state.Process?.Split(' ')[^1] != process());

    public void Change(Func<StoredVoter?, StoredVoter> change)
    {
        lock (_lock)
        {
            var next = change(Stored);
            if (next != Stored)
            {
                store.SaveVoter(next);
                Stored = next;
            }
        }
    }
}
