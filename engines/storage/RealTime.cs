using System.Diagnostics.CodeAnalysis;

// These types run only on real databases, which the simulator replaces with tables in memory.
[assembly: SuppressMessage("ApiDesign", "RS0030", Scope = "type", Target = "~T:Ham4Db.Storage.AzureTables.AzureRow")]
[assembly: SuppressMessage("ApiDesign", "RS0030", Scope = "type", Target = "~T:Ham4Db.Storage.Sql.SqlCommit")]
[assembly: SuppressMessage("ApiDesign", "RS0030", Scope = "type", Target = "~T:Ham4Db.Storage.Sql.SqlReader")]
[assembly: SuppressMessage("ApiDesign", "RS0030", Scope = "type", Target = "~T:Ham4Db.Storage.Sql.SqlTableStore")]
[assembly: SuppressMessage("ApiDesign", "RS0030", Scope = "type", Target = "~T:Ham4Db.Storage.Sqlite.SqliteRowWriter")]
[assembly: SuppressMessage("ApiDesign", "RS0030", Scope = "type", Target = "~T:Ham4Db.Storage.Sqlite.SqliteTableStore")]
