using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.PostgreSql;
using Ham4Db.Agent.Protocol;
using Ham4Db.Engines.Shared.Joining;

namespace Ham4Db.Agent.Joining;

/// <summary>Takes the steps of the setup that a manager requests of a joined host.</summary>
internal sealed class HostSetup(
    AgentOptions options,
    HostSync sync,
    PortTest ports,
    PauseFile pause,
    OperationDesk desk,
    IServerSetup server
) : IDisposable
{
    private const uint Revision = 4;

    private readonly SemaphoreSlim _turn = new(1);

    public bool IsBusy => _turn.CurrentCount == 0;

    /// <returns>The answer, which names the problem if the step has failed.</returns>
    public async Task<SetupAnswer> RunAsync(SetupRequest request, CancellationToken cancellationToken)
    {
        var answer = await TakeStepAsync(request, cancellationToken);
        answer.Revision = Revision;
        answer.AgentAccount = options.Database.ManagerUser;
        return answer;
    }

    private async Task<SetupAnswer> TakeStepAsync(SetupRequest request, CancellationToken cancellationToken)
    {
        switch (request.Step)
        {
            case SetupStep.SetupListen:
                ports.Listen(options.Database.Port);
                return new();
            case SetupStep.SetupConnect:
                return new() { Problems = { await ports.TestAsync(request.Targets, cancellationToken) } };
            case SetupStep.SetupUpdateAgent:
                return await UpdateAsync(cancellationToken);
            case SetupStep.SetupStandDown or SetupStep.SetupTakeOver:
                return await ReturnFromPauseAsync(request, cancellationToken);
            case not (SetupStep.SetupSurvey or SetupStep.SetupPreviewSettings) when pause.IsActive:
                return new() { Problems = { PauseFile.Reason } };
            case var step when HostUpdate.Handles(step):
                return await UpdateHostAsync(request, cancellationToken);
            case SetupStep.SetupKeepData when options.Database.Engine == Engine.Mysql:
                return await KeepMySqlDataAsync(request, cancellationToken);
            case SetupStep.SetupStart or SetupStep.SetupStop:
                return new() { Problems = { "Servers are started and stopped with Act, which checks the epoch." } };
            case SetupStep.SetupDropAccounts
                when options.Database.ManagerUser == request.Agent?.User
                    || options.Database.ManagerUser == request.Manager?.User:
                return new() { Problems = { "These accounts are in use, so the request is late." } };
            case SetupStep.SetupRestoreAccounts when !AreCurrent(request):
                return new()
                {
                    Problems = { "These are not the agent's current accounts, so they were not restored." },
                };
            default:
                return await RunOnServerAsync(request, cancellationToken);
        }
    }

    public async Task<SetupAnswer> RunOnServerAsync(SetupRequest request, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            SetupNames.Check(request);

            // The server may be about to listen there itself. These two steps can coincide with a test of the ports.
            if (request.Step is not (SetupStep.SetupReloadCertificate or SetupStep.SetupSurvey))
            {
                ports.Close();
            }

            // Restore tools leave their files in the page cache, and the cluster is about to depend on them.
            if (
                request.Step is SetupStep.SetupTakeOver or SetupStep.SetupConfigure
                && Directory.Exists(options.Database.DataFolder)
            )
            {
                DurableFile.SyncFileSystem(options.Database.DataFolder);
            }

            // A caller that goes away must not leave a restart halfway.
            return await server.RunAsync(request, CancellationToken.None);
        }
        catch (Exception exception)
            when (exception is ActionFailedException or IOException or UnauthorizedAccessException)
        {
            return new() { Problems = { exception.Message } };
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose() => _turn.Dispose();

    // A host that is shutting down stops the helper before the agent.
    private static async Task<SetupAnswer> UpdateHostAsync(SetupRequest request, CancellationToken cancellationToken)
    {
        var answer = await new RootHelper().RunAsync(request, cancellationToken);
        return answer.Problems is [RootHelper.Silence] ? new() { Awaited = RootHelper.Silence } : answer;
    }

    // A clone has its original's server_uuid in auto.cnf. The agent deletes that, because root trusts no data directory.
    private async Task<SetupAnswer> KeepMySqlDataAsync(SetupRequest request, CancellationToken cancellationToken)
    {
        var survey = await RunOnServerAsync(new() { Step = SetupStep.SetupSurvey, Installs = true }, cancellationToken);
        if (survey.Problems.Count > 0)
        {
            return survey;
        }

        if (survey.Changes.Any(change => change.StartsWith("server_id=", StringComparison.Ordinal)))
        {
            File.Delete(Path.Combine(options.Database.DataFolder, "auto.cnf"));
        }

        return await RunOnServerAsync(request, cancellationToken);
    }

    private async Task<SetupAnswer> ReturnFromPauseAsync(SetupRequest request, CancellationToken cancellationToken)
    {
        if (pause.Read() is not { IsActive: true } kept || kept.Serial != request.PauseSerial)
        {
            return new() { Problems = { "The request belongs to another pause, so nothing was changed." } };
        }

        var answer = await RunOnServerAsync(request, cancellationToken);
        if (request.Step == SetupStep.SetupTakeOver && answer.Problems.Count == 0)
        {
            // Both marks were about the data that the operator has replaced or accepted.
            desk.SetFence(null);
            desk.SetHalfBuilt(null);
        }

        return answer;
    }

    // A manager with an outdated store must not bring back the passwords that a removed host knows.
    private bool AreCurrent(SetupRequest request)
    {
        var login = options.Database.Engine == Engine.Mysql ? request.Agent : request.Manager;
        var files = new HostFiles(options.HostFolder);
        var stored = files.TryRead(options.Database.Engine == Engine.Mysql ? files.Settings : files.PassFile) ?? "";
        return login is { Password.Length: > 0 }
            && login.User == options.Database.ManagerUser
            && stored.Contains(login.Password, StringComparison.Ordinal);
    }

    private async Task<SetupAnswer> UpdateAsync(CancellationToken cancellationToken)
    {
        try
        {
            await sync.RunAsync(renews: false, cancellationToken);
            return new() { IsCurrent = sync.IsCurrent };
        }
        catch (Exception exception) when (exception is JoinException or IOException or UnauthorizedAccessException)
        {
            return new() { Problems = { exception.Message } };
        }
    }
}
