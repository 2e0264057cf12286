using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Parsing;
using Ham4Db.Agent.Protocol;
using Ham4Db.Election;
using Ham4Db.ElectionServers.OpenGauss;

namespace Ham4Db.Agent.Elections;

/// <summary>What must precede the starts and builds of an openGauss server whose agent votes.</summary>
internal sealed class OpenGaussStart(AgentOptions options, DatabasePrograms programs, VoterFile voter)
{
    private readonly Lock _lock = new();

    public OpenGaussFiles Files { get; } = new(PostgreSqlStart.FolderOf(options), options.Database.DataFolder);

    /// <summary>The term that the agent works toward; null without elections.</summary>
    public TermRecord? Record =>
        voter.Stored?.State is { IsEnrolled: true } state ? state.RecordOf(state.Promised) ?? state.Records[^1] : null;

    public async Task<ControlData> ReadControlAsync() =>
        ControlData.Parse(
            (await programs.QueryAsync("pg_controldata", [programs.DataFolder], CancellationToken.None)).Output
        );

    /// <summary>Prepares a server that is down.</summary>
    /// <returns>The role in which it must start; null without elections.</returns>
    public async Task<Role?> PrepareAsync()
    {
        if (!Files.Settings.IsInstalled)
        {
            return null;
        }

        var control = await ReadControlAsync();
        lock (_lock)
        {
            // The role of a server that has started meanwhile must stay.
            var resumes =
                !Postmaster.Read(programs.DataFolder).Process.Alive
                && Files.PrepareStart(control.State == "shut down" ? (long?)control.Checkpoint : null);
            return resumes ? Role.Primary : Role.Standby;
        }
    }
}
