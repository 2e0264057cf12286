using System.CommandLine;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;
using Ham4Db.Engines.Shared.Joining;
using Ham4Db.Engines.Shared.Tls;
using Ham4Db.Functions.Api.V2.Contracts;
using Ham4Db.Functions.Configuration.Joining;
using Ham4Db.Functions.State.Setup;

namespace Ham4Db.Cli.Commands.Setup;

/// <summary>The options of the commands that run on a host that joins.</summary>
internal static class JoinOptions
{
    public static Option<string> Token(string source) =>
        new("--token")
        {
            Description = $"A token from '{source}'. Default: {JoinClient.TokenVariable}.",
            HelpName = "token",
        };

    /// <exception cref="CliException">There is none.</exception>
    public static string TokenOf(string? given, CliEnvironment environment) =>
        (given ?? environment.Variable(JoinClient.TokenVariable))?.Trim()
        ?? throw new CliException(ExitCodes.Usage, "Give the join token with --token.");
}
