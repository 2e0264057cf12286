using Ham4Db.Topologies;

namespace Ham4Db.Managers.Tests.Upgrade;

/// <summary>The manager and the agent of a released commit, which are built from the Git history once.</summary>
internal sealed class ReleasedPrograms(string commit)
{
    private const string Build = """
        set -e
        [ ! -e "$2/built" ] || exit 0
        root=$(git -C "$1" rev-parse --show-toplevel)
        git -C "$root" cat-file -e "$3" || { echo "The clone lacks commit $3. Run: git fetch --unshallow" >&2; exit 1; }
        rm -rf "$2"
        mkdir -p "$2"
        git -C "$root" archive "$3" | tar -x -C "$2"
        cd "$2"
        # The release names an older SDK and runtime than the installed ones.
        rm global.json
        options='-c Release -v quiet --disable-build-servers -p:RunAnalyzers=false -p:TreatWarningsAsErrors=false -p:RollForward=Major'
        dotnet build functions/cli $options
        dotnet build engines/agent $options -p:CompileAhead=false
        touch built
        """;

    private readonly string _folder = Path.Combine(ServerBinaries.CacheFolder, $"ham4db-{commit}");

    public string Manager => Path.Combine(_folder, "functions/cli/bin/Release/net10.0/ham4db.dll");

    public string Agent => Path.Combine(_folder, "engines/agent/bin/Release/net10.0/ham4db-agent.dll");

    public Task BuildAsync(CancellationToken cancellationToken) =>
        Shell.RunAsync("sh", ["-c", Build, "build", AppContext.BaseDirectory, _folder, commit], cancellationToken);
}
