using System.Diagnostics.CodeAnalysis;

// These types run only on real sockets or in a process of their own, so the simulator never runs their timers.
[assembly: SuppressMessage(
    "ApiDesign",
    "RS0030",
    Scope = "type",
    Target = "~T:Ham4Db.Functions.ProcessHooks.Receiver.ReceiverHost"
)]
[assembly: SuppressMessage("ApiDesign", "RS0030", Scope = "type", Target = "~T:Ham4Db.Functions.Routing.RouterSocket")]
[assembly: SuppressMessage(
    "ApiDesign",
    "RS0030",
    Scope = "type",
    Target = "~T:Ham4Db.Functions.Routing.ProxySql.ProxySqlSession"
)]
[assembly: SuppressMessage(
    "ApiDesign",
    "RS0030",
    Scope = "type",
    Target = "~T:Ham4Db.Functions.Routing.PgBouncer.PgBouncerSession"
)]
[assembly: SuppressMessage(
    "ApiDesign",
    "RS0030",
    Scope = "type",
    Target = "~T:Ham4Db.Functions.ServiceDiscovery.Targets.EtcdTarget"
)]
[assembly: SuppressMessage(
    "ApiDesign",
    "RS0030",
    Scope = "type",
    Target = "~T:Ham4Db.Functions.ServiceDiscovery.Targets.ZooKeeper.ZooKeeperTarget"
)]
