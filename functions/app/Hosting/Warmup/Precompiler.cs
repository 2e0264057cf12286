using System.Reflection;
using System.Runtime.CompilerServices;

namespace Ham4Db.Functions.Hosting;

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
