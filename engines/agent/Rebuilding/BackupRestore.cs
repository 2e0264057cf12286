using Ham4Db.Agent.Commands;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;

namespace Ham4Db.Agent.Rebuilding;

/// <summary>Runs the operator's backup tool. The command comes only from the agent's configuration, never from a request.</summary>
internal sealed class BackupRestore(DatabaseOptions options, DatabasePrograms programs)
{
    public const string Placeholder = "{folder}";

    private const string Setting = "Database:RestoreCommand";

    /// <summary>Restores a backup into a directory that is empty or missing.</summary>
    /// <param name="folder">The directory.</param>
    /// <param name="evidence">A file that every data directory of this engine has.</param>
    /// <param name="progress">Learns which process works.</param>
    /// <param name="cancellationToken">Kills the tool.</param>
    public async Task RunAsync(
        string folder,
        string evidence,
        IActionProgress progress,
        CancellationToken cancellationToken
    )
    {
        if (options.RestoreCommand is not [var program, ..])
        {
            throw new ActionFailedException($"The agent has no {Setting}.");
        }

        var arguments = options
            .RestoreCommand.Skip(1)
            .Select(word => word.Replace(Placeholder, folder, StringComparison.Ordinal));
        var command = new Command(program, [.. arguments], options.BuildTimeout)
        {
            Setting = Setting,
            OnProcess = progress.Works,
        };
        progress.Say($"running {Path.GetFileName(program)}");
        var result = await programs.RunAsync(command, cancellationToken);
        if (!result.Succeeded)
        {
            throw new ActionFailedException(Path.GetFileName(program), result);
        }
        if (!File.Exists(Path.Combine(folder, evidence)))
        {
            throw new ActionFailedException(
                $"{Setting} succeeded, but left no data directory in {folder}: {evidence} is missing."
            );
        }
    }
}
