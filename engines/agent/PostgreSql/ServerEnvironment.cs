using Ham4Db.Agent.Instances;

namespace Ham4Db.Agent.PostgreSql;

/// <summary>The environment of the last postmaster, from which archive_command often takes its destination and credentials.</summary>
internal sealed class ServerEnvironment(string stateFolder)
{
    // These describe one process or its service manager.
    private static readonly string[] Transient =
    [
        "PG_GRANDPARENT_PID",
        "PGDATA",
        "PWD",
        "NOTIFY_SOCKET",
        "INVOCATION_ID",
        "JOURNAL_STREAM",
    ];

    private readonly string _path = Path.Combine(stateFolder, "environment");
    private readonly Lock _lock = new();
    private (int Pid, long? Started) _saved;

    /// <summary>Saves the environment of a running postmaster, once.</summary>
    public void Remember(Postmaster postmaster)
    {
        var identity = (postmaster.Process.Pid, postmaster.StartedUnixSeconds);
        lock (_lock)
        {
            if (identity.Pid == 0 || identity == _saved)
            {
                return;
            }

            try
            {
                var content = File.ReadAllBytes($"/proc/{identity.Pid}/environ");
                if (content.Length > 0)
                {
                    DurableFile.Write(_path, content, DurableFile.Private);
                    _saved = identity;
                }
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // The process has exited or the disk is full. The next description tries again.
            }
        }
    }

    public Dictionary<string, string> Read()
    {
        Dictionary<string, string> variables = [];
        foreach (var entry in File.Exists(_path) ? File.ReadAllText(_path).Split('\0') : [])
        {
            if (entry.Split('=', 2) is [{ Length: > 0 } name, var value] && !Transient.Contains(name))
            {
                variables[name] = value;
            }
        }

        return variables;
    }
}
