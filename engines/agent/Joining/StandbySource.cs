using System.Text;
using System.Text.RegularExpressions;
using Ham4Db.Agent.Parsing;
using Ham4Db.Agent.PostgreSql;

namespace Ham4Db.Agent.Joining;

/// <summary>Prepares a standby that someone else has set up to follow any member, by the name with which that has joined.</summary>
internal static partial class StandbySource
{
    [GeneratedRegex(@"(?<=^|\s)host='?(?<name>[^\s']+)'?", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Host { get; }

    // The fields are the host, the port, the database, the role and the password.
    [GeneratedRegex(
        @"^(?<host>(\\.|[^:\\])*):[^:]*:(?<rest>[^:]*:(?<user>[^:]*):.*)",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 1000
    )]
    private static partial Regex PasswordLine { get; }

    /// <summary>The source stays the same server.</summary>
    /// <returns>The new primary_conninfo; null if it stays.</returns>
    public static string? Rename(string connInfo, IReadOnlyDictionary<string, string> names)
    {
        var renamed = Host.Replace(connInfo, host =>
            names.TryGetValue(host.Groups["name"].Value, out var name) && ForeignText.IsWord(name)
                ? $"host={name}"
                : host.Value
        );
        return renamed == connInfo ? null : renamed;
    }

    /// <summary>Makes the standby's password valid for every host. Patroni's file, for one, names only the present primary.</summary>
    public static void WidenPassword(string connInfo)
    {
        var settings = ConnInfoParser.Parse(connInfo).ToLookup(setting => setting.Key, setting => setting.Value);
        var passFile = settings["passfile"].LastOrDefault()
            ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".pgpass");
        if (settings["host"].LastOrDefault() is not { } host || settings["password"].Any() || !File.Exists(passFile))
        {
            return;
        }

        var user = settings["user"].LastOrDefault() ?? Environment.UserName;
        var lines = File.ReadAllLines(passFile, Encoding.Latin1);
        var added = lines
            .Select(line => PasswordLine.Match(line).Groups)
            .Where(fields => fields["host"].Value.Replace("\\", "", StringComparison.Ordinal) == host)
            .Where(fields => fields["user"].Value == user)
            .Select(fields => $"*:*:{fields["rest"].Value}")
            .Except(lines)
            .ToList();
        if (added.Count > 0)
        {
            var text = string.Concat(lines.Concat(added).Select(line => line + "\n"));
            DurableFile.Write(passFile, Encoding.Latin1.GetBytes(text), DurableFile.Private);
        }
    }
}
