using System.Text.RegularExpressions;

namespace Ham4Db.ElectionServers.PostgreSql;

/// <summary>What a <c>primary_conninfo</c> says about a standby's link.</summary>
/// <param name="Address">The host and port of its source.</param>
/// <param name="Name">Its <c>application_name</c>.</param>
/// <param name="IsStopped">Whether <c>ham4db stop-replica</c> has made it lead nowhere.</param>
internal sealed partial record Link(string Address, string Name, bool IsStopped = false)
{
    private const string StoppedPrefix = "/ham4db-stopped/";

    public string Host => Address[..Address.LastIndexOf(':')];

    public string Port => Address[(Address.LastIndexOf(':') + 1)..];

    /// <returns>Null for a server without a source.</returns>
    public static Link? Parse(string connInfo)
    {
        var settings = Setting()
            .Matches(connInfo)
            .ToLookup(match => match.Groups["key"].Value, match => match.Groups["value"].Value);
        if ((settings["host"].LastOrDefault() ?? settings["hostaddr"].LastOrDefault()) is not { } host)
        {
            return null;
        }

        var isStopped = host.StartsWith(StoppedPrefix, StringComparison.Ordinal);
        var address = $"{(isStopped ? host[StoppedPrefix.Length..] : host)}:{settings["port"].LastOrDefault("5432")}";
        return new(address, settings["application_name"].LastOrDefault(""), isStopped);
    }

    /// <param name="options">The account, and the operator's own settings of the link.</param>
    /// <param name="senderOptions">Options for the source's WAL sender, unless the operator has chosen some.</param>
    public string ToConnInfo(MemberOptions options, string? senderOptions = null)
    {
        Dictionary<string, string> settings = new(options.LinkOptions)
        {
            ["host"] = IsStopped ? StoppedPrefix + Host : Host,
            ["port"] = Port,
            ["application_name"] = Name,
            ["connect_timeout"] = "2",
            ["user"] = options.ReplicationUser,
        };
        if (senderOptions is not null)
        {
            settings.TryAdd("options", senderOptions);
        }

        if (!settings.ContainsKey("passfile"))
        {
            settings["password"] = options.ReplicationPassword;
        }

        return string.Join(
            ' ',
            settings.Select(setting => $"{setting.Key}='{setting.Value.Replace(@"\", @"\\").Replace("'", @"\'")}'")
        );
    }

    [GeneratedRegex(
        @"(?<key>\w+)\s*=\s*(?:'(?<value>(?:[^'\\]|\\.)*)'|(?<value>\S+))",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 1000
    )]
    private static partial Regex Setting();
}
