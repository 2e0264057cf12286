using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Ham4Db.Agent.PostgreSql;
using Ham4Db.Agent.Protocol;
using Ham4Db.Engines.Shared.Tls;

namespace Ham4Db.Agent.Joining;

/// <summary>The files of a joined host that its agent replaces. The server reads the certificate from here too.</summary>
internal sealed class HostFiles(string folder)
{
    public string Authority => Path.Combine(folder, "ca.pem");

    public string Certificate => Path.Combine(folder, "host.pem");

    public string Key => Path.Combine(folder, "host.key");

    /// <summary>What the managers have sent. It overrides agent.json.</summary>
    public string Settings => Path.Combine(folder, "settings.json");

    /// <summary>What <c>ham4db set</c> has chosen for PostgreSQL.</summary>
    public string Chosen => Path.Combine(folder, "chosen.json");

    public string PassFile => Path.Combine(folder, AuthorityPin.PassFileName);

    /// <summary>It exists while the server has not loaded the present certificate.</summary>
    public string ReloadMark => Path.Combine(folder, "reload");

    /// <summary>It is written after a PostgreSQL server whose data may be replaced was stopped for its copy.</summary>
    public string EmptyMark => Path.Combine(folder, "empty");

    /// <summary>The agent's account in a manager's answer; null for none.</summary>
    public static Login? AgentLoginIn(JsonNode answer) =>
        LoginsIn(answer).FirstOrDefault(login => $"{login["use"]}" == "agent") is { } own
            ? new() { User = $"{own["user"]}", Password = $"{own["password"]}" }
            : null;

    /// <summary>The account that the managers have given the agent; null for none.</summary>
    public Login? ReadAgentLogin()
    {
        if (
            ReadSettings()["Database"] is not JsonObject database
            || database["ManagerUser"]?.ToString() is not { } user
        )
        {
            return null;
        }

        var password = database["Password"]?.ToString() ?? ReadPasswords().GetValueOrDefault(user, "");
        return new() { User = user, Password = password };
    }

    /// <returns>Whether they have changed.</returns>
    public bool SaveManagers(IEnumerable<string> managers) =>
        SaveSection("Server", new() { ["Addresses"] = string.Join(',', managers) });

    /// <summary>Stores the accounts of a manager's answer.</summary>
    public void SaveAccounts(JsonNode answer, Engine engine)
    {
        // The passwords come first, because the settings name their accounts. A standby may still use another one.
        if (engine == Engine.Postgresql)
        {
            var passwords = ReadPasswords();
            foreach (var login in LoginsIn(answer))
            {
                passwords[$"{login["user"]}"] = $"{login["password"]}";
            }

            Update(PassFile, string.Concat(passwords.Select(entry => $"*:*:*:{entry.Key}:{entry.Value}\n")));
        }

        if (DatabaseSettingsFor(answer, engine) is { Count: > 0 } database)
        {
            SaveSection("Database", database);
        }
    }

    /// <summary>Root reads it as the directory's owner.</summary>
    /// <returns>Null if it is missing or unusable.</returns>
    public string? TryRead(string path)
    {
        using var impersonation = new Impersonation();
        impersonation.BecomeOwnerOf(folder);
        try
        {
            ForeignFiles.EnsurePlain(path);
            return File.ReadAllText(path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Root writes it as the directory's owner.</summary>
    /// <returns>Whether it has changed.</returns>
    public bool Update(string path, string text)
    {
        if (TryRead(path) == text)
        {
            return false;
        }

        using var impersonation = new Impersonation();
        impersonation.BecomeOwnerOf(folder);
        DurableFile.Write(path, Encoding.UTF8.GetBytes(text), DurableFile.Private);
        return true;
    }

    /// <exception cref="IOException">Reading one of the files would never end.</exception>
    public void EnsurePlain() => Array.ForEach([Authority, Certificate, Key, Settings], ForeignFiles.EnsurePlain);

    private static IEnumerable<JsonNode> LoginsIn(JsonNode answer) =>
        (answer["logins"]?.AsArray() ?? []).OfType<JsonNode>();

    private JsonObject DatabaseSettingsFor(JsonNode answer, Engine engine)
    {
        var database = new JsonObject();
        foreach (var login in LoginsIn(answer))
        {
            switch ($"{login["use"]}", engine)
            {
                case ("agent", Engine.Mysql):
                    database["ManagerUser"] = $"{login["user"]}";
                    database["Password"] = $"{login["password"]}";
                    break;
                case ("agent", Engine.Postgresql):
                    database["ManagerUser"] = $"{login["user"]}";
                    break;
                case ("replica", Engine.Postgresql):
                    database["ReplicationUser"] = $"{login["user"]}";
                    database["SourceAuthorityFile"] = (bool?)answer["usesTls"] == true ? Authority : "";
                    break;
            }
        }

        return database;
    }

    private Dictionary<string, string> ReadPasswords() =>
        (TryRead(PassFile) ?? "")
            .Split('\n')
            .Select(line => line.Split(':', 5))
            .Where(fields => fields.Length == 5)
            .DistinctBy(fields => fields[3])
            .ToDictionary(fields => fields[3], fields => fields[4]);

    // A damaged file is written anew.
    private JsonObject ReadSettings()
    {
        try
        {
            return JsonNode.Parse(TryRead(Settings) ?? "{}") as JsonObject ?? [];
        }
        catch (JsonException)
        {
            return [];
        }
    }

    private bool SaveSection(string name, JsonObject section)
    {
        var settings = ReadSettings();
        settings[name] = section;
        return Update(Settings, settings.ToJsonString());
    }
}
