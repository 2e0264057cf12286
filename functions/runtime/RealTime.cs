using System.Diagnostics.CodeAnalysis;

// The IDs of these types decide nothing: they name a log scope, the warm-up, and work of the first storage format.
[assembly: SuppressMessage(
    "ApiDesign",
    "RS0030",
    Scope = "type",
    Target = "~T:Ham4Db.Runtime.Hosting.EmbeddedFunctionContext"
)]
[assembly: SuppressMessage("ApiDesign", "RS0030", Scope = "type", Target = "~T:Ham4Db.Runtime.Durable.EngineFunctions")]
[assembly: SuppressMessage("ApiDesign", "RS0030", Scope = "type", Target = "~T:Ham4Db.Runtime.Persistence.FirstFormat")]
