using CsCheck;
using Ham4Db.Runtime.Tests.Fixtures;
using Microsoft.DurableTask.Client;

namespace Ham4Db.Runtime.Tests.Determinism;

public sealed class DrawnOrchestrationTests
{
    private static readonly Gen<Step> Leaf =
        from kind in Gen.Enum<StepKind>().Where(k => k < StepKind.Child)
        from number in Gen.Int[0, 9]
        select new Step(kind, number, []);

    // Steps inside of parallel ones share one critical section at most, so those are left out there.
    private static readonly Gen<Step> Simple = Leaf.Where(step =>
        step.Kind
            is not (
                StepKind.Locked
                or StepKind.Entity
                or StepKind.FailingEntity
                or StepKind.Signal
                or StepKind.SendAndReceive
            )
    );

    private static readonly Gen<Step> Nested =
        from kind in Gen.Enum<StepKind>().Where(k => k >= StepKind.Child)
        from steps in Simple.Array[1, 4]
        select new Step(kind, 0, steps);

    private static readonly Gen<Step[]> Programs = Gen.Frequency((3, Leaf), (1, Nested)).Array[1, 8];

    /// <summary>The engine replays the whole history at each turn, so that a history which was stored wrongly ends an orchestration with an error.</summary>
    [Fact]
    public async Task Whatever_steps_an_orchestration_has_it_comes_to_their_result()
    {
        await using var host = await EmbeddedHost.StartAsync(typeof(Interpreter), typeof(Interpreter.SumEntity));
        await Programs.SampleAsync(
            async program =>
            {
                var ended = await host.RunAsync(nameof(Interpreter.Run), program);
                Assert.True(
                    ended.RuntimeStatus == OrchestrationRuntimeStatus.Completed,
                    $"{string.Join<Step>(", ", program)}: {ended.FailureDetails}"
                );
                var (least, most) = Result(program);
                Assert.True(
                    ended.ReadOutputAs<int>() is var r && r >= least && r <= most,
                    $"{string.Join<Step>(", ", program)}: {r}"
                );
            },
            iter: 60,
            threads: 1,
            seed: "0N0XIzNsQ0O2"
        );
    }

    /// <summary>What the steps add up to, at least and at most: which of two is first is open.</summary>
    private static (int Least, int Most) Result(IEnumerable<Step> steps)
    {
        var results = steps.Select(Result).ToList();
        return (results.Sum(r => r.Least), results.Sum(r => r.Most));
    }

    private static (int Least, int Most) Result(Step step) =>
        step.Kind switch
        {
            StepKind.FailingActivity or StepKind.RetriedActivity or StepKind.FailingEntity or StepKind.EventTimeout => (
                -1,
                -1
            ),
            StepKind.CancelledTimer => (1, 2),
            StepKind.Child or StepKind.Parallel => Result(step.Steps),
            StepKind.FirstOf => (step.Steps.Min(s => Result(s).Least), step.Steps.Max(s => Result(s).Most)),
            _ => (step.Number, step.Number),
        };
}
