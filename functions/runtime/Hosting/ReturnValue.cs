using System.Collections.Concurrent;
using System.Reflection;

namespace Ham4Db.Runtime.Hosting;

/// <summary>Takes the value out of what a method returned: a value, a task or a value task.</summary>
internal static class ReturnValue
{
    private static readonly ConcurrentDictionary<Type, PropertyInfo?> Results = new();

    public static async Task<object?> AwaitAsync(object? returned, Type declared)
    {
        var task = returned switch
        {
            Task started => started,
            ValueTask started => started.AsTask(),
            not null when IsValueTaskOf(declared) => (Task)
                declared.GetMethod(nameof(ValueTask<>.AsTask))!.Invoke(returned, null)!,
            null when typeof(Task).IsAssignableFrom(declared) => throw new InvalidOperationException(
                "The method returned null instead of a task."
            ),
            _ => Task.FromResult(returned),
        };
        await task;
        if (declared == typeof(Task) || declared == typeof(ValueTask) || declared == typeof(void))
        {
            return null;
        }
        return task is Task<object?> value
            ? value.Result
            : Results.GetOrAdd(task.GetType(), static type => type.GetProperty(nameof(Task<>.Result)))?.GetValue(task);
    }

    /// <summary>The type of the value inside; void when there is none.</summary>
    public static Type ValueType(Type declared)
    {
        if (declared == typeof(Task) || declared == typeof(ValueTask))
        {
            return typeof(void);
        }
        return
            declared.IsGenericType && (declared.GetGenericTypeDefinition() == typeof(Task<>) || IsValueTaskOf(declared))
            ? declared.GetGenericArguments()[0]
            : declared;
    }

    private static bool IsValueTaskOf(Type type) =>
        type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ValueTask<>);
}
