using Ham4Db.Agent.Parsing;

namespace Ham4Db.Agent.OpenGauss;

/// <summary>How an openGauss said that it is.</summary>
/// <param name="Report">Role, state and whom it streams to and from.</param>
/// <param name="Facts">Position received or written, position replayed, read-only, synchronous_standby_names, seconds of replay delay, position kept from a source that is gone; null where it did not tell.</param>
/// <param name="LateFrom">Who did not answer in time; null for nobody.</param>
internal sealed record OpenGaussAnswer(GsCtlReport Report, IReadOnlyList<string>? Facts, string? LateFrom);
