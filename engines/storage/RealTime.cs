using System.Diagnostics.CodeAnalysis;

// These types run only on real databases, which the simulator replaces with tables in memory.
[assembly: SuppressMessage("ApiDesign", "RS0030", Scope = "type", Target = "~T:Ham4Db.Storage.AzureRow")]
[assembly: SuppressMessage("ApiDesign", "RS0030", Scope = "type", Target = "~T:Ham4Db.Storage.SqlCommit")]
[assembly: SuppressMessage("ApiDesign", "RS0030", Scope = "type", Target = "~T:Ham4Db.Storage.SqlReader")]
[assembly: SuppressMessage("ApiDesign", "RS0030", Scope = "type", Target = "~T:Ham4Db.Storage.SqlServer")]
[assembly: SuppressMessage("ApiDesign", "RS0030", Scope = "type", Target = "~T:Ham4Db.Storage.SqlTableStore")]
[assembly: SuppressMessage("ApiDesign", "RS0030", Scope = "type", Target = "~T:Ham4Db.Storage.SqliteRowWriter")]
[assembly: SuppressMessage("ApiDesign", "RS0030", Scope = "type", Target = "~T:Ham4Db.Storage.SqliteTableStore")]
