using Grpc.Core;
using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.PostgreSql;
using Ham4Db.Agent.Protocol;
using Action = Ham4Db.Agent.Protocol.Action;

namespace Ham4Db.Agent.Rebuilding;

/// <summary>Runs the steps of a rebuild. The checks here hold on every engine, however late a request arrives.</summary>
internal sealed class RebuildActions(
    AgentOptions options,
    IDatabase database,
    IDataReplacement data,
    RebuildJournal journal,
    OperationDesk desk,
    TimeProvider time,
    Random random
)
{
    private const string Copied = "copied";
    private const string Installing = "installing";
    private const string OwesStart = "owes-start";
    private const string Closed = RebuildJournal.Closed;

    private static readonly TimeSpan ShutdownPoll = TimeSpan.FromMilliseconds(200);

    public static bool Handles(ActRequest request) =>
        request.Action is Action.Copy or Action.Export or Action.Install or Action.Discard;

    public static Refusal? Check(ActRequest request)
    {
        // The order becomes part of file names.
        if (request.Rebuild is null || request.Order.Length == 0 || !char.IsAsciiLetterOrDigit(request.Order[0]))
        {
            return new(
                StatusCode.InvalidArgument,
                $"{request.Action} needs 'rebuild', and an 'order' that begins with a letter or a digit."
            );
        }
        return
            request.Action is Action.Copy or Action.Install
            && request is not { SourceHost.Length: > 0, SourcePort: > 0 and <= 65535 }
            ? new(StatusCode.InvalidArgument, $"{request.Action} needs 'source_host' and 'source_port'.")
            : RequestCheck.CheckSource(request.Rebuild.DonorAgentHost);
    }

    public bool HasBegunInstalling(ActRequest request) => Handles(request) && journal.Has(request.Order, Installing);

    public Task RunAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken) =>
        request.Action switch
        {
            Action.Copy => CopyAsync(request, progress, cancellationToken),
            Action.Export => ExportAsync(request, cancellationToken),
            Action.Install => InstallAsync(request, progress, cancellationToken),
            _ => DiscardAsync(request, progress, cancellationToken),
        };

    private async Task CopyAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken)
    {
        if (journal.Has(request.Order, Closed) || journal.Has(request.Order, Installing))
        {
            throw new ActionFailedException("This rebuild no longer needs a copy.");
        }
        await EnsureReplaceableAsync(request, cancellationToken);
        journal.Claim(request.Order);
        journal.Unmark(request.Order, Copied);
        await data.CopyAsync(request, progress, cancellationToken);
        journal.Mark(request.Order, Copied);
    }

    private async Task InstallAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken)
    {
        if (journal.Has(request.Order, Closed) || journal.Owner != request.Order || !journal.Has(request.Order, Copied))
        {
            throw new ActionFailedException("This rebuild has no complete copy. Nothing was changed.");
        }
        if (desk.State.HalfBuiltBy != request.OperationId)
        {
            var instance = await EnsureReplaceableAsync(request, cancellationToken);
            if (instance is { Process.Alive: true, Role: Role.Standby or Role.CascadeStandby })
            {
                journal.Mark(request.Order, OwesStart);
            }
        }
        journal.Mark(request.Order, Installing);
        await data.InstallAsync(request, progress, cancellationToken);
        journal.Unmark(request.Order, OwesStart);
        desk.SetFence(null);
    }

    private async Task ExportAsync(ActRequest request, CancellationToken cancellationToken)
    {
        // This also refreshes the locations of the logs.
        await database.DescribeAsync(members: false, cancellationToken);
        var folder = Path.Combine(options.StateFolder, "exports", request.Order);
        if (journal.Has(request.Order, Installing))
        {
            throw new ActionFailedException("The data has been replaced already.");
        }
        if (request.Rebuild.DeleteOldData)
        {
            journal.ForgetUnsavedData();
        }
        var partial = folder + ".partial";
        Folders.Delete(partial);
        Folders.CreatePrivate(partial);
        try
        {
            var result = await data.ExportAsync(request.Rebuild, partial, cancellationToken);
            if (Folders.Entries(partial).Length > 0)
            {
                // An export is never overwritten.
                result.Folder = Directory.Exists(folder)
                    ? $"{folder}-{random.GetHexString(32, lowercase: true)}"
                    : folder;
                Directory.Move(partial, result.Folder);
                DurableFile.SyncFileSystem(result.Folder);
            }
            if (!result.Complete && !request.Rebuild.DeleteOldData)
            {
                journal.MarkUnsavedData(request.Order);
            }
            desk.SetExport(request.OperationId, result);
        }
        finally
        {
            Folders.Delete(partial);
        }
    }

    private async Task DiscardAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken)
    {
        // The copy may have filled the disk, and the mark then has to wait for its removal.
        if (desk.CanRecord())
        {
            journal.Mark(request.Order, Closed);
        }

        if (desk.State.HalfBuiltBy is not null)
        {
            progress.Warn("The data directory is incomplete, so no files were removed. Rebuild the server again.");
        }
        else if (journal.Owner == request.Order)
        {
            await data.DiscardAsync(request, progress, cancellationToken);
            await StartAgainAsync(request, progress, cancellationToken);
        }

        journal.Mark(request.Order, Closed);
    }

    // An installation that was interrupted or failed may have stopped a replica that commits depend on.
    private async Task StartAgainAsync(
        ActRequest request,
        IActionProgress progress,
        CancellationToken cancellationToken
    )
    {
        if (!journal.Has(request.Order, OwesStart) || desk.State.FenceReason is not null)
        {
            return;
        }

        var started = time.GetTimestamp();
        var instance = await database.DescribeAsync(members: false, cancellationToken);
        while (
            instance is { Process.Alive: true, Answers: false }
            && time.GetElapsedTime(started) < options.Database.ActionTimeout
        )
        {
            await Task.Delay(ShutdownPoll, time, cancellationToken);
            instance = await database.DescribeAsync(members: false, cancellationToken);
        }

        try
        {
            if (!instance.Process.Alive)
            {
                await data.StartAsync(request, progress, cancellationToken);
            }
        }
        catch (ActionFailedException exception)
        {
            progress.Warn($"The rebuild has stopped the server, and could not start it again. {exception.Message}");
        }

        journal.Unmark(request.Order, OwesStart);
    }

    private async Task<Instance> EnsureReplaceableAsync(ActRequest request, CancellationToken cancellationToken)
    {
        var instance = await database.DescribeAsync(members: false, cancellationToken);
        if (!data.Inspect().HoldsData)
        {
            return instance;
        }
        var isStandby = instance.Role is Role.Standby or Role.CascadeStandby;
        if (instance.Process.Alive && !isStandby)
        {
            throw new ActionFailedException("The server is running and may accept writes. Nothing was changed.");
        }
        if (!request.Rebuild.Confirmed && !journal.Has(request.Order, Installing))
        {
            throw new ActionFailedException(
                "The server holds data, and its replacement was not confirmed. Nothing was changed."
            );
        }

        return instance;
    }
}
