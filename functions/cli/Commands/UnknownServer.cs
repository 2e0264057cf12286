using System.Text.RegularExpressions;
using Ham4Db.Cli.Client;
using Ham4Db.Core.Model;

namespace Ham4Db.Cli.Commands;

/// <summary>Adds a suggestion to the API's error for an unknown server, whose wording orchestrator's clients rely on.</summary>
internal static partial class UnknownServer
{
    /// <returns>Null for any other error.</returns>
    public static string? FindAddress(CliException error) =>
        error.ExitCode == ExitCodes.NotFound && Wording().Match(error.Message) is { Success: true } match
            ? match.Groups[1].Value
            : null;

    /// <summary>A question that names the nearest known server; null if none is near.</summary>
    public static async Task<string?> SuggestAsync(CommandRun run, string address, CancellationToken cancellationToken)
    {
        var servers = await run.ReadOptionalAsync<InstanceModel>("instances", cancellationToken);

        // The port is not compared, because a host without one was given MySQL's.
        var host = AddressArgument.Read(address)?.Host ?? address;
        var nearest = NearestName.Find(host, servers.Select(server => server.Key.Host));
        return servers.Find(server => server.Key.Host == nearest) is { } found ? $"Did you mean '{found.Key}'?" : null;
    }

    [GeneratedRegex(
        @"^Cannot read instance: (\S+): it is not known\.",
        RegexOptions.None,
        matchTimeoutMilliseconds: 1000
    )]
    private static partial Regex Wording();
}
