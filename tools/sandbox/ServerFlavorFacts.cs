namespace Ham4Db.Topologies;

/// <summary>What tells flavours apart for whoever configures them or talks to them.</summary>
public static class ServerFlavorFacts
{
    extension(ServerFlavor flavor)
    {
        public bool IsMariaDb => flavor is ServerFlavor.MariaDb or ServerFlavor.MariaDb118;

        /// <summary>It says MASTER and SLAVE, and not SOURCE and REPLICA.</summary>
        public bool HasOldWords => flavor.IsMariaDb || flavor is ServerFlavor.MySql57 or ServerFlavor.MySql8020;

        /// <summary>The package of conda-forge that has it; null for one of Debian.</summary>
        internal string? CondaPackage =>
            flavor switch
            {
                ServerFlavor.MySql57 => "mysql=5.7.20",
                ServerFlavor.MySql8020 => "mysql-server=8.0.20",
                ServerFlavor.MySql8033 => "mysql-server=8.0.33",
                ServerFlavor.MySql84 => "mysql-server=8.4",
                _ => null,
            };
    }
}
