using System.Diagnostics.CodeAnalysis;

// These types run only on real sockets or in a process of their own, so the simulator never runs their timers.
[assembly: SuppressMessage("ApiDesign", "RS0030", Scope = "type", Target = "~T:Ham4Db.Functions.Events.ReceiverHost")]
[assembly: SuppressMessage(
    "ApiDesign",
    "RS0030",
    Scope = "type",
    Target = "~T:Ham4Db.Functions.Publishing.RouterSocket"
)]
[assembly: SuppressMessage(
    "ApiDesign",
    "RS0030",
    Scope = "type",
    Target = "~T:Ham4Db.Functions.Publishing.ProxySqlSession"
)]
[assembly: SuppressMessage(
    "ApiDesign",
    "RS0030",
    Scope = "type",
    Target = "~T:Ham4Db.Functions.Publishing.PgBouncerSession"
)]
[assembly: SuppressMessage(
    "ApiDesign",
    "RS0030",
    Scope = "type",
    Target = "~T:Ham4Db.Functions.Publishing.RecentAddresses"
)]
[assembly: SuppressMessage("ApiDesign", "RS0030", Scope = "type", Target = "~T:Ham4Db.Functions.Publishing.EtcdTarget")]
[assembly: SuppressMessage(
    "ApiDesign",
    "RS0030",
    Scope = "type",
    Target = "~T:Ham4Db.Functions.Publishing.ZooKeeperTarget"
)]
