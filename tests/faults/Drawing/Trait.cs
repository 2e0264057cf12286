namespace Ham4Db.Faults.Tests.Drawing;

/// <summary>A property of the workload or the servers. A round draws any combination.</summary>
internal enum Trait
{
    /// <summary>A client commits a transaction of about a megabyte every two seconds.</summary>
    LargeTransactions,

    /// <summary>The binary log or the WAL is compressed.</summary>
    Compression,

    /// <summary>The replicas receive but do not apply for some time, starting just before the first fault.</summary>
    ApplyBacklog,

    /// <summary>A backup holds its lock on the first replica during the first fault.</summary>
    BackupLock,

    /// <summary>A write statement is running on the primary during the first fault.</summary>
    LongWrite,

    /// <summary>Clients open each transaction with an explicit <c>READ WRITE</c>.</summary>
    ReadWriteClients,

    /// <summary>PostgreSQL: the primary archives its WAL, and standbys have a <c>restore_command</c>.</summary>
    WalArchive,

    /// <summary>An administrator holds a write lock on a table of the primary that clients do not use.</summary>
    TableLock,

    /// <summary>An administrator's account writes a heartbeat on the first primary, and reconnects when it fails.</summary>
    PrivilegedWriter,

    /// <summary>PostgreSQL: autovacuum runs every second and writes WAL.</summary>
    Autovacuum,

    /// <summary>PostgreSQL: each command of the WAL archive takes 0.4 s.</summary>
    SlowArchive,

    /// <summary>PostgreSQL: WAL retention and replication timing have the server's defaults.</summary>
    ServerDefaults,
}
