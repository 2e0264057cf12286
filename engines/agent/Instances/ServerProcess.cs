using Ham4Db.Agent.Commands;
using Ham4Db.Agent.Configuration;

namespace Ham4Db.Agent.Instances;

/// <summary>The server's process, as the operating system shows it. The simulator replaces it.</summary>
internal class ServerProcess(DatabaseOptions options)
{
    public virtual Postmaster Read() => Postmaster.Read(options);

    /// <summary>The server that runs in another data directory of this host.</summary>
    public virtual Postmaster ReadIn(string folder) => Postmaster.Read(options with { DataFolder = folder });

    /// <summary>A name that the server's next process does not have.</summary>
    public virtual string Identify()
    {
        var pid = Read().Process.Pid;
        return $"{pid}.{ProcessTable.Find(pid)?.StartTicks}";
    }

    public virtual string[] ReadArguments(int pid) => ProcessTable.ArgumentsOf(pid);

    /// <summary>Empty for none. The agent's own unit says nothing about a server that the agent has started.</summary>
    public virtual string FindUnit(int pid)
    {
        var unit = ProcessTable.UnitOf($"{pid}");
        return unit == ProcessTable.UnitOf("self") ? "" : unit;
    }

    public virtual bool MaySignal(int pid) => ProcessTable.MaySignal(pid);

    public virtual void Kill(int pid) => ProcessTable.Kill(pid, ProcessTable.Find(pid)?.StartTicks ?? 0);

    public virtual void Suspend(int pid) => ProcessTable.Suspend(pid);

    public virtual void Resume(int pid) => ProcessTable.Resume(pid);
}
