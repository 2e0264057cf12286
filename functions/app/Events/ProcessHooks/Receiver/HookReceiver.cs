using System.Collections.Concurrent;
using Ham4Db.Core.Planning;
using Ham4Db.Functions.Configuration;
using Microsoft.AspNetCore.Http;

namespace Ham4Db.Functions.Events;

/// <summary>Runs hooks for signed webhooks: each event once, and one event of a cluster at a time.</summary>
internal sealed class HookReceiver(
    IReadOnlyList<string> secrets,
    BackgroundTasks background,
    ReceiverLedger ledger,
    HookSequence sequence,
    HookShell shell,
    TimeProvider time,
    ILogger<HookReceiver> logger
)
{
    private const string Outdated = "The primary has changed again since this event, so its hooks did not run.";

    private readonly ConcurrentDictionary<string, SemaphoreSlim> _turns = new(StringComparer.Ordinal);

    public async Task HandleAsync(HttpContext context)
    {
        var (status, reason) = await AnswerAsync(context.Request, context.RequestAborted);
        context.Response.StatusCode = status;
        await context.Response.WriteAsJsonAsync(
            new { allow = status == StatusCodes.Status200OK, reason },
            context.RequestAborted
        );
    }

    private async Task<(int Status, string Reason)> AnswerAsync(HttpRequest request, CancellationToken aborted)
    {
        using var buffer = new MemoryStream();
        await request.Body.CopyToAsync(buffer, aborted);
        var (body, headers) = (buffer.ToArray(), request.Headers);
        var isSigned = WebhookSignature.Verify(
            secrets,
            $"{headers["webhook-id"]}",
            $"{headers["webhook-timestamp"]}",
            $"{headers["webhook-signature"]}",
            body,
            time.GetUtcNow()
        );
        if (!isSigned)
        {
            return (
                StatusCodes.Status401Unauthorized,
                "The signature is wrong, or the clocks differ by more than five minutes."
            );
        }

        if (WebhookBody.Parse(body) is not { } hook)
        {
            return (StatusCodes.Status400BadRequest, "The body is not an event in the format cloudevents.");
        }

        if (Enum.TryParse<RecoveryKind>(hook.Fields.RecoveryKind, out var kind) && !HookCatalog.AppliesTo(kind))
        {
            return (StatusCodes.Status200OK, "");
        }

        // The cluster's later events wait for this answer, and a slow notification must not delay a failover's hooks.
        if (hook.Point == HookPoint.Detection && !ledger.IsOutdated(hook))
        {
            var running = RunInTurnAsync($"{hook.Point} {hook.Fields.ClusterId}", hook, CancellationToken.None);
            background.Observe(running, $"hook {hook.Id}");
            return (StatusCodes.Status200OK, "");
        }

        // 410 refuses a recovery, and makes any other event a dead letter without further attempts.
        var failure =
            hook.Point == HookPoint.Detection
                ? ledger.Find(hook) ?? Outdated
                : await RunInTurnAsync(hook.Fields.ClusterId, hook, aborted);
        return (failure.Length == 0 ? StatusCodes.Status200OK : StatusCodes.Status410Gone, failure);
    }

    private async Task<string> RunInTurnAsync(string lane, HookEvent hook, CancellationToken aborted)
    {
        var turn = _turns.GetOrAdd(lane, _ => new SemaphoreSlim(1));
        await turn.WaitAsync(aborted);
        try
        {
            return ledger.Find(hook) ?? await RunAsync(hook, aborted);
        }
        finally
        {
            turn.Release();
        }
    }

    private async Task<string> RunAsync(HookEvent hook, CancellationToken aborted)
    {
        // A detection was checked when it arrived.
        if (hook.Point != HookPoint.Detection && ledger.IsOutdated(hook))
        {
            return Outdated;
        }

        if (hook.Fields.ReplayedAt is null && ledger.IsOvertaken(hook))
        {
            return $"The pre-hooks of a later recovery have run for {hook.Successor}, so the hooks of this event did not run.";
        }

        // A pre-hook must not go on fencing after the manager has stopped waiting. A post-hook must finish.
        var cancellationToken = HookPoint.Asks(hook.Point) ? aborted : CancellationToken.None;
        var hasCommands = false;
        var report = await sequence.RunAsync(
            hook,
            (command, token) =>
            {
                hasCommands = true;
                return Task.FromResult(shell.RunAsync(command, hook, token));
            },
            cancellationToken
        );
        var failure = string.Join(' ', report.Failures);
        try
        {
            ledger.Add(hook, failure, hasFenced: hasCommands && failure.Length == 0 && HookPoint.Asks(hook.Point));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The hooks have run, and the ledger remembers that until the receiver restarts.
            HookLog.Failed(logger, exception, hook.Id);
        }

        return failure;
    }
}
