namespace Ham4Db.Simulator.Hosts;

/// <summary>A machine, with its clock and its disk.</summary>
internal sealed class Host(string name, string address)
{
    public string Name => name;

    public string Address => address;

    public List<SimProcess> Processes { get; } = [];

    public TimeSpan ClockOffset { get; set; }

    /// <summary>Added to every packet to or from it.</summary>
    public TimeSpan Distance { get; init; }

    public bool IsAtSecondSite { get; set; }

    public bool IsOn { get; private set; } = true;

    /// <summary>Counts power failures, which drop the packets that it would still send again.</summary>
    public int Boots { get; private set; }

    /// <summary>Even its kernel stands still, as in a virtual machine that is being moved.</summary>
    public bool IsPaused { get; private set; }

    public bool IsDiskFull { get; set; }

    /// <summary>Its requests and responses can be late, lost or duplicated.</summary>
    public bool IsUnreliable { get; set; }

    public bool Responds => IsOn && !IsPaused;

    public void PowerOff()
    {
        IsOn = false;
        Boots++;
        Processes.ToList().ForEach(process => process.Kill());
    }

    public void PowerOn() => IsOn = true;

    public void Pause()
    {
        IsPaused = true;
        Processes.ForEach(process => process.Stop(StopCauses.HostPause));
    }

    public void Resume()
    {
        IsPaused = false;
        Processes.ForEach(process => process.Continue(StopCauses.HostPause));
    }

    public override string ToString() => name;
}
