namespace Ham4Db.Election.Managers;

/// <summary>The next step. It follows from the reports alone, so any manager can continue where another has stopped.</summary>
public abstract record Decision;

/// <summary>The record's primary leads as desired. Members that lack the record get it.</summary>
/// <param name="Record">The newest record.</param>
/// <param name="IsOpen">Whether the primary accepts writes, so that routers may be pointed at it.</param>
public sealed record Keep(TermRecord Record, bool IsOpen) : Decision;

/// <summary>The record can still be led: assign it, and then let its primary lead.</summary>
/// <param name="Record">The newest record.</param>
public sealed record Finish(TermRecord Record) : Decision;

/// <summary>Begin a new term under the same primary.</summary>
/// <param name="Primary">The primary, which keeps its clients.</param>
/// <param name="Rules">The new term's rules.</param>
public sealed record Renew(string Primary, ClusterRules Rules) : Decision;

/// <summary>Seal every member, and begin a new term.</summary>
/// <param name="Candidates">Who may lead it, most preferred first; null for whoever has the latest log.</param>
/// <param name="Rules">The new term's rules.</param>
/// <param name="IsForced">Whether it rests on an operator's word instead of <see cref="Safety"/>.</param>
public sealed record Elect(IReadOnlyList<string>? Candidates, ClusterRules Rules, bool IsForced = false) : Decision;

/// <summary>An agent has left the charter, so the cluster holds no more elections under it.</summary>
public sealed record Ended : Decision;

/// <summary>Nothing can be done now.</summary>
/// <param name="Obstacle">The reason.</param>
/// <param name="Awaited">The members whose return could end the wait.</param>
public sealed record Wait(Obstacle Obstacle, IReadOnlyList<string> Awaited) : Decision;
