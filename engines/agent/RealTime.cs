using System.Diagnostics.CodeAnalysis;

// The host injects the real clock. The other types run only on real programs and sockets, which the simulator replaces.
[assembly: SuppressMessage(
    "ApiDesign",
    "RS0030",
    Scope = "type",
    Target = "~T:Ham4Db.OpenGaussAgent.Hosting.AgentHost"
)]
[assembly: SuppressMessage(
    "ApiDesign",
    "RS0030",
    Scope = "type",
    Target = "~T:Ham4Db.OpenGaussAgent.Hosting.OriginalService"
)]
[assembly: SuppressMessage(
    "ApiDesign",
    "RS0030",
    Scope = "type",
    Target = "~T:Ham4Db.OpenGaussAgent.Commands.CommandRunner"
)]
[assembly: SuppressMessage(
    "ApiDesign",
    "RS0030",
    Scope = "type",
    Target = "~T:Ham4Db.OpenGaussAgent.Instances.HardStop"
)]
[assembly: SuppressMessage(
    "ApiDesign",
    "RS0030",
    Scope = "type",
    Target = "~T:Ham4Db.OpenGaussAgent.Instances.LocalSession"
)]
[assembly: SuppressMessage(
    "ApiDesign",
    "RS0030",
    Scope = "type",
    Target = "~T:Ham4Db.OpenGaussAgent.OpenGauss.OpenGaussDatabase"
)]
[assembly: SuppressMessage(
    "ApiDesign",
    "RS0030",
    Scope = "type",
    Target = "~T:Ham4Db.OpenGaussAgent.PostgreSql.PostgreSqlDatabase"
)]
[assembly: SuppressMessage(
    "ApiDesign",
    "RS0030",
    Scope = "type",
    Target = "~T:Ham4Db.OpenGaussAgent.PostgreSql.PostgreSqlRejoin"
)]
[assembly: SuppressMessage(
    "ApiDesign",
    "RS0030",
    Scope = "type",
    Target = "~T:Ham4Db.OpenGaussAgent.Joining.JoinCommand"
)]
