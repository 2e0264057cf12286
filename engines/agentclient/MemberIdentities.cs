using Ham4Db.Agent.Protocol;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;

namespace Ham4Db.Agents;

/// <summary>Tells agents which server is meant.</summary>
public static class MemberIdentities
{
    /// <summary>The server in the terms of the protocol.</summary>
    public static MemberIdentity ToIdentity(this ExpectedServer? server)
    {
        if (server?.Snapshot is not { } snapshot)
        {
            return new() { Host = server?.Key.Host ?? "" };
        }

        // A probe of openGauss comes from the agent itself, and also succeeds for a fenced server that is down.
        var isRunning = server.IsRunning && snapshot.Key.Engine != DatabaseEngine.OpenGauss;
        var identity = new MemberIdentity
        {
            // MariaDB derives its ID from the host, and keeps none in its data directory.
            Identifier = snapshot.Flavor == ServerFlavor.MariaDb ? "" : snapshot.ServerId,
            DataFolder = snapshot.DataDirectory,
            IsRunning = isRunning,
            Host = server.Key.Host,
        };
        if (isRunning && snapshot.StartedAt is { } started)
        {
            identity.StartedAtUnixUs = (started - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;
        }

        return identity;
    }

    /// <summary>Why a data directory may not be the member's, from an inspection that named the member; null if it is.</summary>
    public static string? FindProblem(this MemberIdentity member, Instance host)
    {
        // A build that runs has passed the agent's check, and may be changing the directory and its server right now.
        if (host.RunningOperation.Contains("-build", StringComparison.OrdinalIgnoreCase))
        {
            return null;
        }

        if (host.Data is { HasIdentityProblem: true } data)
        {
            return data.IdentityProblem.Length > 0 ? AgentFailures.Clean(data.IdentityProblem) : null;
        }

        // An older agent does not check, but its description shows most mistakes.
        var isOther =
            Differ(member.Identifier, host.HalfBuilt ? "" : host.SystemIdentifier)
            || Differ(member.DataFolder.TrimEnd('/'), host.DataFolder.TrimEnd('/'))
            || (member.IsRunning && host.Process is not { Alive: true });
        return isOther && host.Data is not { HoldsData: false }
            ? $"{AgentFailures.Clean(host.DataFolder)} may hold the data of another server. Correct the agent's Database:DataFolder, or upgrade the agent for an exact check."
            : null;
    }

    private static bool Differ(string one, string other) => one.Length > 0 && other.Length > 0 && one != other;
}
