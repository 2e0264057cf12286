using System.Globalization;
using System.Text.RegularExpressions;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Publishing;

/// <summary>Takes servers out of service, and closes their clients' connections.</summary>
/// <remarks>
/// If HAProxy 3.0 shuts down a session that it is still connecting, it never closes that client. Such a session is
/// therefore left to its connect timeout, and the next update closes it if it has connected after all.
/// </remarks>
internal static partial class HAProxyClients
{
    private const int Established = 8;

    // A command line must fit into HAProxy's buffer of 16 kB.
    private const int CommandsPerLine = 300;

    private static readonly Version LastThatClosesAll = new(2, 6);

    [GeneratedRegex(
        @"^(?<id>0x[0-9a-f]+): .*? be=(?<backend>\S+) srv=(?<server>\S+) .* scb=\[(?<state>[0-9]{1,2}),",
        RegexOptions.Multiline,
        matchTimeoutMilliseconds: 1000
    )]
    private static partial Regex SessionPattern { get; }

    [GeneratedRegex(@"^[0-9]{1,3}\.[0-9]{1,3}\b", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex VersionPattern { get; }

    /// <summary>Disables the servers, so that they get no further session.</summary>
    /// <returns>The commands that close their remaining sessions, for the caller's next command line.</returns>
    public static async Task<List<string>> DisableAsync(
        HAProxyAdmin admin,
        IReadOnlyList<HAProxyServer> servers,
        CancellationToken cancellationToken
    )
    {
        if (servers.Count == 0)
        {
            return [];
        }

        var answers = await HAProxySocket.SendAsync(
            admin,
            [.. servers.Select(Disable), "show version", "show sess"],
            cancellationToken
        );
        var sessions = ClosesAll(answers) ? [] : Parse(string.Join('\n', answers));
        var connecting = sessions.Where(session => session.State < Established).Select(session => session.Server);
        var delicate = servers.Select(server => server.Path).Intersect(connecting).ToList();
        var established = sessions.Where(session => session.State == Established && delicate.Contains(session.Server));
        foreach (var line in established.Select(session => $"shutdown session {session.Id}").Chunk(CommandsPerLine))
        {
            // A session may have ended meanwhile, so the answers say nothing.
            await HAProxySocket.SendAsync(admin, line, cancellationToken);
        }

        // The answer to the repeated command shows whether HAProxy has refused it.
        var others = servers.Where(server => !delicate.Contains(server.Path));
        return [.. servers.Select(Disable), .. others.Select(server => $"shutdown sessions server {server.Path}")];
    }

    private static string Disable(HAProxyServer server) => $"set server {server.Path} state maint";

    // Versions before 2.5 do not know the command.
    private static bool ClosesAll(string[] answers) =>
        VersionPattern.Match(answers.FirstOrDefault("")) is not { Success: true } version
        || Version.Parse(version.Value) <= LastThatClosesAll;

    private static List<Session> Parse(string answer) =>
        [
            .. SessionPattern
                .Matches(answer)
                .Select(line => new Session(
                    line.Groups["id"].Value,
                    $"{line.Groups["backend"].Value}/{line.Groups["server"].Value}",
                    int.Parse(line.Groups["state"].Value, CultureInfo.InvariantCulture)
                )),
        ];

    private sealed record Session(string Id, string Server, int State);
}
