namespace Ham4Db.Core.Model;

/// <summary>The options of a MySQL or MariaDB replication channel that a promotion erases. Null means unknown.</summary>
public sealed record ChannelOptions : StoredRecord
{
    /// <summary>The heartbeat period, in seconds.</summary>
    public decimal? HeartbeatSeconds { get; init; }

    /// <summary>SOURCE_COMPRESSION_ALGORITHMS.</summary>
    public string? Compression { get; init; }

    /// <summary>SOURCE_ZSTD_COMPRESSION_LEVEL.</summary>
    public long? ZstdLevel { get; init; }

    /// <summary>GTID_ONLY.</summary>
    public bool? IsGtidOnly { get; init; }

    /// <summary>REQUIRE_ROW_FORMAT.</summary>
    public bool? RequiresRowFormat { get; init; }

    /// <summary>REQUIRE_TABLE_PRIMARY_KEY_CHECK.</summary>
    public string? PrimaryKeyCheck { get; init; }

    /// <summary>The user name of PRIVILEGE_CHECKS_USER; empty for none.</summary>
    public string? ApplierUser { get; init; }

    /// <summary>The host name of PRIVILEGE_CHECKS_USER.</summary>
    public string? ApplierHost { get; init; }
}
