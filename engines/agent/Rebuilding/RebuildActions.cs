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
    Random random
)
{
    private const string Copied = "copied";
    private const string Installing = "installing";
    private const string Closed = RebuildJournal.Closed;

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
            await EnsureReplaceableAsync(request, cancellationToken);
        }
        journal.Mark(request.Order, Installing);
        await data.InstallAsync(request, progress, cancellationToken);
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
            var result = data.Export(request.Rebuild, partial, cancellationToken);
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
        }

        journal.Mark(request.Order, Closed);
    }

    private async Task EnsureReplaceableAsync(ActRequest request, CancellationToken cancellationToken)
    {
        var instance = await database.DescribeAsync(members: false, cancellationToken);
        if (!data.Inspect().HoldsData)
        {
            return;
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
    }
}
