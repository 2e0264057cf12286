using System.Text;
using System.Text.Json.Nodes;
using Ham4Db.Agent.PostgreSql;
using Ham4Db.Agent.Protocol;
using Ham4Db.Engines.Shared.Joining;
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

    /// <summary>The content of <see cref="Settings"/> for a manager's answer.</summary>
    public string SettingsFor(JsonNode answer, Engine engine)
    {
        var database = new JsonObject();
        foreach (var login in answer["logins"]?.AsArray() ?? [])
        {
            switch ($"{login!["use"]}", engine)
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

        var settings = new JsonObject
        {
            ["Server"] = new JsonObject { ["Addresses"] = string.Join(',', JoinClient.TextsOf(answer["managers"])) },
        };
        if (database.Count > 0)
        {
            settings["Database"] = database;
        }

        return settings.ToJsonString();
    }

    public static string PassFileFor(JsonNode answer) =>
        string.Concat(
            (answer["logins"]?.AsArray() ?? []).Select(login => $"*:*:*:{login!["user"]}:{login["password"]}\n")
        );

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
}
