using Ham4Db.Simulator.Commands;
using Ham4Db.Simulator.Scenarios;
using Xunit;

namespace Ham4Db.Simulator.Tests;

/// <summary>Plays every file in kept/ and known/ once. One campaign for both saves the startup of further workers.</summary>
[CollectionDefinition(nameof(RoundFiles))]
public sealed class RoundFiles : ICollectionFixture<RoundFiles.Results>
{
    public static IEnumerable<string> In(string directory) =>
        Directory
            .GetFiles(Sources.PathOf(directory))
            .Select(path => Path.GetFileName(path))
            .Order(StringComparer.Ordinal);

    public sealed class Results
    {
        // Each further worker compiles the same code again, which costs more than it saves.
        private const int Workers = 2;

        private readonly Dictionary<string, RoundResult> _byPath;

        public Results()
        {
            List<string> paths =
            [
                .. In("known").Select(file => $"known/{file}"),
                .. In("kept").Select(file => $"kept/{file}"),
            ];
            var scenarios = paths.Select(path => Scenario.Read(Sources.PathOf(path)));
            _byPath = paths
                .Zip(new Campaign(Workers, Detail.Events).Play(scenarios))
                .ToDictionary(StringComparer.Ordinal);
        }

        internal RoundResult Of(string path) => _byPath[path];
    }
}
