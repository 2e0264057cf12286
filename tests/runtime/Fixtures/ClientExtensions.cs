using Microsoft.DurableTask;
using Microsoft.DurableTask.Client;

namespace Ham4Db.Runtime.Tests.Fixtures;

/// <summary>What nearly every test does.</summary>
public static class ClientExtensions
{
    public static async Task<OrchestrationMetadata> EndAsync(this EmbeddedHost host, string instanceId)
    {
        using var limit = new CancellationTokenSource(Wait.Limit);
        try
        {
            return await host.Client.WaitForInstanceCompletionAsync(instanceId, getInputsAndOutputs: true, limit.Token);
        }
        catch (OperationCanceledException e)
        {
            throw new TimeoutException(
                $"'{instanceId}' has not ended within {Wait.Limit}. The host's last lines:\n{string.Join('\n', host.Logs.Lines.TakeLast(20))}",
                e
            );
        }
    }

    public static async Task<OrchestrationMetadata> RunAsync(
        this EmbeddedHost host,
        string orchestrator,
        object? input = null,
        string? instanceId = null
    ) => await host.EndAsync(await host.StartAsync(orchestrator, input, instanceId));

    public static Task<string> StartAsync(
        this EmbeddedHost host,
        string orchestrator,
        object? input = null,
        string? instanceId = null
    ) =>
        host.Client.ScheduleNewOrchestrationInstanceAsync(
            orchestrator,
            input,
            new StartOrchestrationOptions(instanceId),
            TestContext.Current.CancellationToken
        );

    public static async Task<T> OutputAsync<T>(this EmbeddedHost host, string orchestrator, object? input = null)
    {
        var ended = await host.RunAsync(orchestrator, input);
        Assert.True(
            ended.RuntimeStatus == OrchestrationRuntimeStatus.Completed,
            $"{ended.RuntimeStatus}: {ended.FailureDetails}"
        );
        return ended.ReadOutputAs<T>()!;
    }

    public static Task IsToldAsync(this EmbeddedHost host, string words) =>
        Wait.UntilAsync(
            () => host.Logs.Lines.Any(line => line.Contains(words, StringComparison.Ordinal)),
            $"'{words}' in the log"
        );

    public static Task CustomStatusAsync(this EmbeddedHost host, string instanceId, string status) =>
        Wait.UntilAsync(
            async () =>
                (
                    await host.Client.GetInstanceAsync(instanceId, getInputsAndOutputs: true)
                )?.ReadCustomStatusAs<string>() == status,
            $"custom status '{status}' of '{instanceId}'"
        );
}
