using System.Globalization;
using System.Text.RegularExpressions;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.MySql;
using Ham4Db.Agent.Protocol;
using Ham4Db.Engines.Shared.Joining;
using Ham4Db.Engines.Shared.Tls;
using MySqlConnector;

namespace Ham4Db.Agent.Joining;

/// <summary>Keeps what <c>ham4db set</c> has chosen in an option file that outranks the user's.</summary>
internal sealed partial class MySqlChosenSettings(MySqlHost host)
{
    private const string Trial = "ham4db-trial";

    // Otherwise the server would silently adjust a number that is out of range.
    private const string Strict = "SET SESSION sql_mode = 'STRICT_ALL_TABLES'";

    // The errors with which a replica refuses a setting, such as slave_parallel_threads, while it replicates.
    private static readonly int[] ReplicationMustStop = [1198, 3017, 3021, 3081, 3085];

    [GeneratedRegex(@"\A# Version (?<number>[0-9]{1,18}) ", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex VersionPattern { get; }

    [GeneratedRegex(@"^-?[0-9]+(\.[0-9]+)?\z", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex NumberPattern { get; }

    private string File => Path.Combine(host.OptionFolder, "zy-ham4db-set.cnf");

    public ChosenSettings Read()
    {
        var text = ForeignFiles.ReadUnlinked(File) ?? "";
        var version = VersionPattern.Match(text).Groups["number"];
        return new()
        {
            Version = version.Success ? ulong.Parse(version.Value, CultureInfo.InvariantCulture) : 0,
            Values = { OptionLines.Read(text) },
        };
    }

    /// <exception cref="ActionFailedException">Ham4Db or the server refuses a setting.</exception>
    public async Task<SetupAnswer> PreviewAsync(ChosenSettings? wanted, Dictionary<string, string> running)
    {
        var present = Read();
        wanted ??= present;
        Check(wanted, present);
        var answer = new SetupAnswer { Shared = new() { Chosen = present } };
        foreach (var name in wanted.Values.Keys.Union(present.Values.Keys))
        {
            var isKept = wanted.Values.TryGetValue(name, out var value);
            if (!running.TryGetValue(name, out var now) && isKept && !present.Values.ContainsKey(name))
            {
                throw new ActionFailedException(
                    $"The server has no setting {name}.{SettingNames.Suggest(name, running.Keys)}"
                );
            }

            var differs =
                now is not null && (!isKept || PendingOptions.Normalize(value) != PendingOptions.Normalize(now));
            var needsRestart = differs && !await IsDynamicAsync(name, isKept ? LiteralOf(value) : "DEFAULT");
            answer.Previews.Add(
                new SettingPreview
                {
                    Name = name,
                    Running = now ?? "",
                    NeedsRestart = needsRestart,
                }
            );
        }

        return answer;
    }

    /// <summary>The server gets the values first, so that the file never has one that it has refused.</summary>
    /// <param name="wanted">All chosen settings.</param>
    /// <param name="running">The server's variables; null to write only the file.</param>
    /// <exception cref="ActionFailedException">The request is late, or a setting is refused.</exception>
    public async Task ApplyAsync(ChosenSettings wanted, Dictionary<string, string>? running)
    {
        var present = Read();
        ChosenVersion.EnsureCurrent(wanted, present);
        Check(wanted, present);
        var untried = running is null ? [] : await SetOnlineAsync(wanted, present, running);
        await WriteAsync(wanted, untried);
    }

    /// <summary>Gives a new replica the primary's settings, whatever it has kept from another cluster.</summary>
    public async Task InheritAsync(ChosenSettings wanted)
    {
        Check(wanted, present: new());
        if (wanted.Version > 0 || Path.Exists(File))
        {
            await WriteAsync(wanted, untried: []);
        }
    }

    // The names in the file become part of statements too.
    private static void Check(ChosenSettings wanted, ChosenSettings present)
    {
        if (wanted.AccessRules.Count > 0)
        {
            throw new ActionFailedException("Only PostgreSQL has access rules. Use CREATE USER on the primary.");
        }

        foreach (var (name, value) in wanted.Values.Concat(present.Values))
        {
            MySqlTunables.Check(name, value);
        }
    }

    // Only option files know sizes such as 128M.
    private static string LiteralOf(string value)
    {
        var number = value is [>= '0' and <= '9', ..] ? PendingOptions.Normalize(value) : value;
        return NumberPattern.IsMatch(number) ? number : $"'{value}'";
    }

    private Task<bool> WriteAsync(ChosenSettings wanted, List<string> untried) =>
        SystemSetup.WriteAsync(
            File,
            OptionLines.Write(
                $"Version {wanted.Version} of what 'ham4db set' has chosen. It replaces this file.",
                wanted.Values,
                untried
            ),
            SystemSetup.ForAll
        );

    /// <returns>The settings that only a start of the server can try.</returns>
    private async Task<List<string>> SetOnlineAsync(
        ChosenSettings wanted,
        ChosenSettings present,
        Dictionary<string, string> running
    )
    {
        var removed = present.Values.Keys.Except(wanted.Values.Keys).ToList();
        var others = removed.Count == 0 ? [] : ReadOtherFiles(running);
        var literals = wanted
            .Values.Select(setting => (Name: setting.Key, Literal: LiteralOf(setting.Value)))
            .Concat(removed.Select(name => (Name: name, Literal: Fallback(name))));
        List<string> assignments = [];
        List<string> untried = [];
        foreach (var (name, literal) in literals.Where(setting => running.ContainsKey(setting.Name)))
        {
            if (await IsDynamicAsync(name, literal))
            {
                assignments.Add($"GLOBAL {name} = {literal}");
            }
            else
            {
                untried.Add(name);
            }
        }

        if (assignments.Count > 0)
        {
            await host.QueryAsync($"{Strict}; SET {string.Join(", ", assignments)}");
        }

        return untried;

        string Fallback(string name) =>
            others.TryGetValue(OptionLines.OptionOf(name), out var value) && ForeignText.IsWord(value.Replace('=', ','))
                ? LiteralOf(value)
                : "DEFAULT";
    }

    // Option files can include any path, and a value from there would show in the server.
    private Dictionary<string, string> ReadOtherFiles(Dictionary<string, string> running)
    {
        using var impersonation = new Impersonation();
        impersonation.BecomeOwnerOf(AuthorityPin.HostFolder);
        return StartOptions.ReadFiles(MySqlSettings.IsOfMariaDb(running), except: File);
    }

    /// <summary>A SET checks all of its values before it assigns one, so one that must fail turns it into a trial.</summary>
    /// <exception cref="ActionFailedException">The server refuses the value.</exception>
    private async Task<bool> IsDynamicAsync(string name, string literal)
    {
        try
        {
            await host.QueryAsync($"{Strict}; SET GLOBAL {name} = {literal}, SESSION sql_mode = '{Trial}'");
            throw new ActionFailedException("The server has accepted a statement that was meant to fail.");
        }
        catch (ActionFailedException failure) when (failure.InnerException is MySqlException { Number: > 0 } refusal)
        {
            var needsRestart =
                refusal.ErrorCode == MySqlErrorCode.IncorrectGlobalLocalVariable
                || ReplicationMustStop.Contains(refusal.Number);
            return needsRestart || refusal.Message.Contains(Trial, StringComparison.Ordinal)
                ? !needsRestart
                : throw new ActionFailedException(
                    $"The server refuses the value of {name}: {failure.Message}",
                    refusal
                );
        }
    }
}
