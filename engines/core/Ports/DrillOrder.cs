namespace Ham4Db.Core.Ports;

/// <summary>The fault of one drill.</summary>
/// <param name="Uid">The drill. An agent applies the fault of a drill once.</param>
/// <param name="Epoch">The cluster's epoch. An agent refuses an older one than it has seen.</param>
/// <param name="Server">The primary, with the process that is meant.</param>
/// <param name="Fault">What happens to it.</param>
/// <param name="Duration">After this time the agent undoes the fault, with or without a manager.</param>
public sealed record DrillOrder(string Uid, long Epoch, ExpectedServer Server, DrillFault Fault, TimeSpan Duration);
