namespace Ham4Db.Functions.Records;

/// <summary>How orchestrations call activities.</summary>
public static class ActivityCalls
{
    private static readonly RetryPolicy Retry = new(
        maxNumberOfAttempts: 3,
        firstRetryInterval: TimeSpan.FromSeconds(1),
        backoffCoefficient: 2
    );

    /// <summary>Activities say what they expect as a result. What they throw is trouble of the moment, such as a store that cannot be reached, and is tried again.</summary>
    /// <typeparam name="T">Type of the result.</typeparam>
    public static async Task<(T? Result, string? Problem)> TryActivityAsync<T>(
        this TaskOrchestrationContext context,
        string activity,
        object input
    )
        where T : class
    {
        try
        {
            return (await context.CallActivityAsync<T>(activity, input, TaskOptions.FromRetryPolicy(Retry)), null);
        }
        catch (TaskFailedException exception)
        {
            return (null, exception.FailureDetails.ErrorMessage);
        }
    }
}
