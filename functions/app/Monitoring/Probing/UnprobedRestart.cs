using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Monitoring;

/// <summary>
/// What the pings since a server's last full probe say about a restart. MySQL and MariaDB lose the semi-synchronous
/// settings that were made at run time, so that probe says nothing about the commits of the next process.
/// </summary>
public sealed class UnprobedRestart(DatabaseEngine engine)
{
    private bool _wasDown;
    private bool _wasAnnounced;
    private bool _wasWritable;
    private bool _isSilent;

    /// <summary>A process that was never probed may have accepted writes, so a loss cannot be ruled out.</summary>
    public bool IsPossible => _wasWritable || _isSilent;

    /// <summary>The same, except for silence after an announced shutdown, which is how a host is powered off.</summary>
    public bool IsSuspected => _wasWritable || (_isSilent && !_wasAnnounced);

    /// <summary>Records the answer to a ping.</summary>
    public void Note(LivenessOutcome answer)
    {
        if (engine != DatabaseEngine.MySql)
        {
            return;
        }

        var isAnnouncement = answer.Failure is { IsRestarting: true };
        _wasAnnounced |= isAnnouncement;
        _wasWritable |= _wasDown && answer.IsAlive && answer.IsWritable != false && !isAnnouncement;
        _isSilent = _wasDown && answer.Failure is { Kind: ProbeFailureKind.Timeout };
        if (answer.Failure?.IsRefusedByServer() == true)
        {
            _wasDown = true;
        }
        else if (answer.IsWritable == false)
        {
            _wasDown = false;
        }
    }
}
