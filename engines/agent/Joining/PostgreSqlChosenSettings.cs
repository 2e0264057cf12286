using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.PostgreSql;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Joining;

/// <summary>
/// Keeps what <c>ham4db set</c> has chosen in postgresql.auto.conf and pg_hba.conf. It remembers the values that it has
/// replaced there, so that an unset or a rollback restores them.
/// </summary>
internal sealed class PostgreSqlChosenSettings(HostFiles files, PostgreSqlServer server, LocalSuperuser sql)
{
    // ALTER SYSTEM would take the whole value for one element.
    private static readonly string[] Lists =
    [
        "local_preload_libraries",
        "search_path",
        "session_preload_libraries",
        "shared_preload_libraries",
        "temp_tablespaces",
    ];

    public ChosenSettings Read() => ReadState().Chosen;

    /// <exception cref="ActionFailedException">Ham4Db or the server refuses a setting.</exception>
    public async Task<SetupAnswer> PreviewAsync(ChosenSettings? wanted)
    {
        var (present, replaced) = ReadState();
        wanted ??= present;
        PostgreSqlTunables.Check(wanted);
        var running = await sql.ReadSettingsAsync();
        var answer = new SetupAnswer { Shared = new() { Chosen = present } };
        foreach (var name in wanted.Values.Keys.Union(present.Values.Keys))
        {
            var now = running.GetValueOrDefault(name);
            var value = wanted.Values.TryGetValue(name, out var chosen)
                ? chosen
                : replaced.GetValueOrDefault(name)
                    ?? server.Settings.ReadMain().GetValueOrDefault(name)
                    ?? now?.Default
                    ?? "";
            var next = await TryAsync(name, value, running);
            if ((name, next) is ("sync_replication_slots", "on") && now?.Value != next)
            {
                await EnsureOwnSlotAsync(running);
            }

            var needsRestart = now is { NeedsRestart: true } && next != now.Value;
            answer.Previews.Add(
                new SettingPreview
                {
                    Name = name,
                    Running = now is { WithUnit.Length: > 0 } ? now.WithUnit : now?.Value ?? "",
                    NeedsRestart = needsRestart,
                    LowersStandbyLimit = needsRestart && TrialStart.Limits.Contains(name) && IsLower(next, now!.Value),
                }
            );
        }

        return answer;
    }

    /// <exception cref="ActionFailedException">The request is late, or a setting is refused.</exception>
    public Task ApplyAsync(ChosenSettings wanted)
    {
        ChosenVersion.EnsureCurrent(wanted, Read());
        return InheritAsync(wanted);
    }

    /// <summary>Gives a new replica the primary's settings, whatever it has kept from another cluster.</summary>
    public async Task InheritAsync(ChosenSettings wanted)
    {
        PostgreSqlTunables.Check(wanted);
        var (present, replaced) = ReadState();
        await ReplaceRulesAsync(wanted.AccessRules);

        // What is about to be replaced is stored first, so that an interruption cannot lose it.
        var automatic = server.Settings.ReadAutomatic();
        foreach (var name in wanted.Values.Keys)
        {
            replaced.TryAdd(name, automatic.GetValueOrDefault(name));
        }

        WriteState(present, replaced);
        await WriteSettingsAsync(
            replaced.ToDictionary(
                former => former.Key,
                former => wanted.Values.GetValueOrDefault(former.Key) ?? former.Value
            )
        );
        WriteState(wanted, replaced.Where(former => wanted.Values.ContainsKey(former.Key)));
    }

    private static bool IsLower(string next, string now) =>
        int.Parse(next, CultureInfo.InvariantCulture) < int.Parse(now, CultureInfo.InvariantCulture);

    private static IEnumerable<string> StatementsFor(string name, string? value)
    {
        // Before PostgreSQL 17, ALTER SYSTEM knows a module's setting only if the module or this session has defined it.
        var setting = string.Join('.', name.Split('.').Select(part => $"\"{part}\""));
        if (name.Contains('.'))
        {
            yield return $"SELECT set_config('{name}', '', false) WHERE current_setting('{name}', true) IS NULL";
        }

        var elements = Lists.Contains(name) ? value?.Split(',').Select(element => element.Trim(' ', '"')) : [value!];
        yield return value is null
            ? $"ALTER SYSTEM RESET {setting}"
            : $"ALTER SYSTEM SET {setting} = {string.Join(", ", elements!.Select(PostgreSqlServer.Quote))}";
    }

    // Only the server can refuse a name, because pg_settings omits those of extensions that are not loaded.
    private async Task<string> TryAsync(string name, string value, Dictionary<string, PostgreSqlSetting> running)
    {
        try
        {
            return await server.TrySettingAsync(name, value);
        }
        catch (ActionFailedException refusal) when (!running.ContainsKey(name))
        {
            var suggestion = SettingNames.Suggest(name, running.Keys);
            throw new ActionFailedException($"{refusal.Message.TrimEnd('.')}.{suggestion}", refusal);
        }
    }

    // The server accepts the setting without one, and then only logs that it synchronizes nothing.
    private async Task EnsureOwnSlotAsync(Dictionary<string, PostgreSqlSetting> running)
    {
        if (running["primary_slot_name"].Value is "" && await sql.QueryAsync("SELECT pg_is_in_recovery()") is ["t"])
        {
            throw new ActionFailedException(
                "sync_replication_slots needs a primary_slot_name. Create a physical slot for this standby on the primary, and set that name here with ALTER SYSTEM."
            );
        }
    }

    // A running server's own lock keeps this from undoing what a manager sets at the same moment.
    private async Task WriteSettingsAsync(Dictionary<string, string?> settings)
    {
        // ALTER SYSTEM cannot write an empty list.
        var direct = settings
            .Where(setting => !server.IsRunning || (setting.Value is "" && Lists.Contains(setting.Key)))
            .ToDictionary();
        if (direct.Count > 0)
        {
            server.Settings.Set(direct);
        }

        if (server.IsRunning)
        {
            await sql.QueryAsync([
                "SET standard_conforming_strings = on",
                .. settings.Except(direct).SelectMany(setting => StatementsFor(setting.Key, setting.Value)),
                "SELECT pg_reload_conf()",
            ]);
        }
    }

    // A running server ignores a file with an error, but would not start with it.
    private async Task ReplaceRulesAsync(IReadOnlyList<string> rules)
    {
        var path = await server.ReadSettingAsync("hba_file", CancellationToken.None);
        if (path.Length == 0 && rules.SequenceEqual(Read().AccessRules))
        {
            // The server cannot read its configuration, and this request may be the one that repairs it.
            return;
        }

        var before = await File.ReadAllTextAsync(path);
        var after = AccessRules.WithChosen(before, rules);
        if (after == before)
        {
            return;
        }

        Write(after);
        var errors = server.IsRunning
            ? await sql.QueryAsync("SELECT error FROM pg_hba_file_rules WHERE error IS NOT NULL")
            : [];
        if (errors is [var error, ..])
        {
            Write(before);
            throw new ActionFailedException($"The server refuses the access rules: {error}.");
        }

        void Write(string text) => DurableFile.Write(path, Encoding.UTF8.GetBytes(text), File.GetUnixFileMode(path));
    }

    private (ChosenSettings Chosen, Dictionary<string, string?> Replaced) ReadState()
    {
        if (!File.Exists(files.Chosen))
        {
            return (new(), []);
        }

        try
        {
            var state = JsonNode.Parse(File.ReadAllText(files.Chosen))!;
            var replaced = state["replaced"]!
                .AsObject()
                .ToDictionary(former => former.Key, former => (string?)former.Value);
            return (ChosenSettings.Parser.ParseJson(state["chosen"]!.ToJsonString()), replaced);
        }
        catch (Exception exception) when (exception is System.Text.Json.JsonException or InvalidProtocolBufferException)
        {
            throw new ActionFailedException(
                $"{files.Chosen} is damaged. Delete it, and run 'ham4db set' again.",
                exception
            );
        }
    }

    private void WriteState(ChosenSettings chosen, IEnumerable<KeyValuePair<string, string?>> replaced)
    {
        var state = new JsonObject
        {
            ["chosen"] = JsonNode.Parse(JsonFormatter.Default.Format(chosen)),
            ["replaced"] = new JsonObject(
                replaced.Select(former => KeyValuePair.Create(former.Key, (JsonNode?)former.Value))
            ),
        };
        files.Update(files.Chosen, state.ToJsonString());
    }
}
