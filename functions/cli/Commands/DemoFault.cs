namespace Ham4Db.Cli.Commands;

/// <summary>What the demo does to the primary.</summary>
internal enum DemoFault
{
    /// <summary>SIGKILL.</summary>
    Kill,

    /// <summary>SIGSTOP; SIGCONT when another one is the primary.</summary>
    Hang,
}
