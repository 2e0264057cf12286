namespace Ham4Db.Topologies;

/// <summary>Which database server a topology is made of.</summary>
public enum ServerFlavor
{
    /// <summary>MariaDB, as this machine's Debian release packages it.</summary>
    MariaDb,

    /// <summary>Oracle MySQL, from Debian unstable (no stable release holds it).</summary>
    MySql,

    /// <summary>Oracle MySQL 5.7, from conda-forge: the old vocabulary with Oracle's GTIDs.</summary>
    MySql57,

    /// <summary>Oracle MySQL 8.0.20, from conda-forge: an 8.0 that has the old vocabulary alone.</summary>
    MySql8020,

    /// <summary>Oracle MySQL 8.0.33, from conda-forge: it has both vocabularies.</summary>
    MySql8033,

    /// <summary>Oracle MySQL 8.4 LTS, from conda-forge.</summary>
    MySql84,

    /// <summary>MariaDB 11.8 LTS, from Debian 13.</summary>
    MariaDb118,
}
