namespace Ham4Db.Agent.Configuration;

/// <summary>The settings that only MySQL and MariaDB have. A command is a program followed by its arguments.</summary>
internal sealed record MySqlOptions
{
    public bool IsMariaDb { get; init; }

    public string Socket { get; init; } = "/run/mysqld/mysqld.sock";

    /// <summary>The password of <see cref="DatabaseOptions.ManagerUser"/>; empty for socket authentication.</summary>
    public string Password { get; init; } = "";

    public IReadOnlyList<string> StartCommand { get; init; } = [];

    public IReadOnlyList<string> StopCommand { get; init; } = [];

    /// <summary>If it is empty, a restart is a stop followed by a start.</summary>
    public IReadOnlyList<string> RestartCommand { get; init; } = [];

    /// <summary>Holds the copy and the old data of a rebuild, on the file system of the data directory.</summary>
    public string WorkFolder { get; init; } = "";
}
