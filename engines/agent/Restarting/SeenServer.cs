using Ham4Db.Agent.Instances;

namespace Ham4Db.Agent.Restarting;

/// <summary>What has to be read of a server process while it runs, to judge its end later.</summary>
/// <param name="Identity">From <see cref="ServerProcess.Identify"/>.</param>
/// <param name="Postmaster">The process and its socket.</param>
/// <param name="Arguments">Its command line.</param>
/// <param name="Unit">The systemd service that it runs in; empty for none.</param>
internal sealed record SeenServer(string Identity, Postmaster Postmaster, IReadOnlyList<string> Arguments, string Unit)
{
    /// <summary>Null if the process is just ending, because it then shows neither its arguments nor its unit.</summary>
    public static SeenServer? Read(ServerProcess process, Postmaster postmaster)
    {
        var identity = process.Identify();
        var unit = process.FindUnit(postmaster.Process.Pid);
        var arguments = process.ReadArguments(postmaster.Process.Pid);
        return arguments.Length == 0 ? null : new(identity, postmaster, arguments, unit);
    }
}
