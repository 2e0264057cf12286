using System.Reflection;
using System.Runtime.CompilerServices;

namespace Ham4Db.Functions.Hosting.Warmup;

/// <summary>Has the runtime compile methods without running them.</summary>
internal static class Precompiler
{
    private const BindingFlags Declared =
        BindingFlags.DeclaredOnly
        | BindingFlags.Instance
        | BindingFlags.Static
        | BindingFlags.Public
        | BindingFlags.NonPublic;

    // What records bring along and hardly use.
    private static readonly string[] Unused =
    [
        "ToString",
        "PrintMembers",
        "Equals",
        "GetHashCode",
        "Deconstruct",
        "op_Equality",
        "op_Inequality",
        "SetStateMachine",
    ];

    /// <summary>Compiles the methods of a type.</summary>
    public static void Compile(Type type)
    {
        if (type.ContainsGenericParameters)
        {
            return;
        }
        foreach (
            var method in type.GetMembers(Declared)
                .OfType<MethodBase>()
                .Where(m => m is { IsAbstract: false, ContainsGenericParameters: false } && !Unused.Contains(m.Name))
        )
        {
            Compile(method);
        }
        if (type.IsValueType && type.IsAssignableTo(typeof(IAsyncStateMachine)))
        {
            CompileMachinery(type);
        }
    }

    // The runtime makes its own copy of these for each async method. Whatever it no longer has is left out.
    private static void CompileMachinery(Type machine)
    {
        var fields = machine.GetFields(Declared);
        if (
            fields.FirstOrDefault(f => f.Name.EndsWith("__builder", StringComparison.Ordinal))?.FieldType is not { } own
        )
        {
            return;
        }
        var result = own.GenericTypeArguments.FirstOrDefault()
            ?? Task.CompletedTask.GetType().GenericTypeArguments.FirstOrDefault()
            ?? typeof(object);
        var builder = typeof(AsyncTaskMethodBuilder<>).MakeGenericType(result);
        var methods = new[] { own, builder, builder.Assembly.GetType($"{builder.Namespace}.AsyncMethodBuilderCore") }
            .OfType<Type>()
            .SelectMany(t => t.GetMethods(Declared))
            .ToList();
        foreach (var method in methods.Where(m => m.Name is "Start" or "GetStateMachineBox"))
        {
            Compile(method.MakeGenericMethod(machine));
        }
        foreach (
            var awaiter in fields
                .Select(f => f.FieldType)
                .Where(t => t.IsAssignableTo(typeof(ICriticalNotifyCompletion)))
        )
        {
            foreach (
                var method in methods.Where(m =>
                    m.Name == "AwaitUnsafeOnCompleted" && m.GetGenericArguments().Length == 2
                )
            )
            {
                Compile(method.MakeGenericMethod(awaiter, machine));
            }
        }
        if (builder.GetNestedType("AsyncStateMachineBox`1", Declared) is { } box)
        {
            Compile(box.MakeGenericType(result, machine));
        }
    }

    private static void Compile(MethodBase method)
    {
        // A virtual method is passed over until somebody has asked for its address.
        if (method.IsVirtual)
        {
            _ = method.MethodHandle.GetFunctionPointer();
        }
        RuntimeHelpers.PrepareMethod(
            method.MethodHandle,
            [
                .. method
                    .DeclaringType!.GenericTypeArguments.Concat(
                        method.IsGenericMethod ? method.GetGenericArguments() : []
                    )
                    .Select(t => t.TypeHandle),
            ]
        );
    }
}
