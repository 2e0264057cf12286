using System.CommandLine;
using System.CommandLine.Parsing;
using Ham4Db.Cli.Client;

namespace Ham4Db.Cli.Commands;

/// <summary>
/// Gives a host without a port the port of its only known server, if that is PostgreSQL or openGauss. Any other keeps
/// MySQL's default port, which scripts rely on.
/// </summary>
internal static class OmittedPorts
{
    // These commands name a server that need not be known, or work without a manager.
    private static readonly string[] Exempt = ["discover", "resolve", "--snapshot"];

    /// <returns>The command line with those ports.</returns>
    public static async Task<ParseResult> AddAsync(
        ParseResult parsed,
        ApiClient api,
        CancellationToken cancellationToken
    )
    {
        if (parsed.Tokens.Any(token => token.Type != TokenType.Argument && Exempt.Contains(token.Value)))
        {
            return parsed;
        }

        var hosts = parsed.CommandResult.Children.Where(IsAddress).SelectMany(result => result.Tokens).ToList();
        List<string> words = [];
        foreach (var token in parsed.Tokens)
        {
            var isHost = hosts.Exists(host => ReferenceEquals(host, token));
            words.Add(isHost ? await CompleteAsync(token.Value, api, cancellationToken) : token.Value);
        }

        var isUnchanged = words.SequenceEqual(parsed.Tokens.Select(token => token.Value));
        return isUnchanged ? parsed : parsed.RootCommandResult.Command.Parse(words);
    }

    /// <returns>The host with that port, or the unchanged text.</returns>
    public static async Task<string> CompleteAsync(string host, ApiClient api, CancellationToken cancellationToken)
    {
        if (host.Contains(':'))
        {
            return host;
        }

        try
        {
            var known = await api.ReadAsync<InstanceModel>(ApiClient.Path("v2", "instances", host), cancellationToken);
            return known.Snapshot.IsPostgreSqlFamily ? $"{host}:{known.Key.Port}" : host;
        }
        catch (CliException exception) when (exception.ExitCode != ExitCodes.Unreachable)
        {
            // The command's own request reports an unknown server or missing privileges.
            return host;
        }
    }

    private static bool IsAddress(SymbolResult result) =>
        ((result as ArgumentResult)?.Argument.ValueType ?? (result as OptionResult)?.Option.ValueType)
        == typeof(InstanceAddress);
}
