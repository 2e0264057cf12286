namespace Ham4Db.Simulator.Tests;

/// <summary>What to do about a round whose result has changed. Any change of the product shifts the order of steps.</summary>
internal static class Advice
{
    /// <param name="round">A seed, or the path of a file.</param>
    public static string ForNewViolation(string round) =>
        $"""
            Your change has caused this, or its timing has exposed an older defect. To tell which, run
                ./bench.sh simulate --vary {round} --rounds 100
            with and without your change. If it fails only with your change, fix that. If it fails without it too, run
                ./bench.sh replay {round} --keep tests/simulation/known/NAME.json
            and list that file with its cause in tests/simulation/known-failures.json.
            """;

    public static string ForMissingViolation(string path) =>
        $"""
            Your change has fixed this, or its timing misses the defect. To tell which, run
                ./bench.sh simulate --vary {path} --rounds 100 --transcripts DIRECTORY
            If a round still has that violation, replace the file with that round's. Otherwise remove the violation from
            tests/simulation/known-failures.json. With the last one, remove the entry, and move the file to kept/.
            """;
}
