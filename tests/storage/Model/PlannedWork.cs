using CsCheck;

namespace Ham4Db.Storage.Tests;

/// <summary>Random work for stores.</summary>
internal static class PlannedWork
{
    private static readonly Gen<string> Partitions = OneOf("a", "a/b", "é");
    private static readonly Gen<string> Rows = OneOf("", "1", "1.2", "1/2", "12", "😀", "ﬁ");
    private static readonly Gen<string?> Bounds = Gen.Frequency(
        (1, Gen.Const((string?)null)),
        (3, Rows.Select(row => (string?)row))
    );

    private static readonly Gen<PlannedWrite> Writes = Gen.Select(
        Gen.Enum<WriteKind>(),
        Partitions,
        Rows,
        Gen.Int[0, 9],
        Gen.Enum<PlannedMatch>(),
        (kind, partition, row, value, match) => new PlannedWrite(kind, partition, row, value, match)
    );

    public static Gen<PlannedStep> Steps { get; } =
        Gen.Frequency(
            (6, Writes.Select(write => new PlannedStep([write], null))),
            (3, Writes.Array[0, 6].Select(writes => new PlannedStep(writes, null))),
            (
                1,
                Gen.Select(
                        Gen.OneOf(Partitions.Select(key => (string?)key), Gen.Const((string?)null)),
                        Bounds,
                        Bounds,
                        Gen.Int[1, 9]
                    )
                    .Select(
                        (partition, from, to, limit) =>
                            new PlannedStep(
                                [],
                                partition is null
                                    ? new(FromPartitionKey: from, ToPartitionKey: to, Limit: limit)
                                    : new(partition, from, to, limit)
                            )
                    )
            )
        );

    private static Gen<string> OneOf(params string[] keys) => Gen.Int[0, keys.Length - 1].Select(i => keys[i]);
}
