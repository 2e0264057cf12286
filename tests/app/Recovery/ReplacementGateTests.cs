using Ham4Db.Core.Model;
using Ham4Db.Functions.Changes;

namespace Ham4Db.Functions.Tests.Recovery;

public sealed class ReplacementGateTests
{
    private static readonly ExportOutcome Complete = new("Saved.", IsComplete: true);
    private static readonly ExportOutcome Incomplete = new("Partly saved.", IsComplete: false);
    private static readonly ExportOutcome Failed = new("Not saved.", IsComplete: false, HasFailed: true);

    public static TheoryData<DatabaseEngine> Engines =>
        [DatabaseEngine.MySql, DatabaseEngine.PostgreSql, DatabaseEngine.OpenGauss];

    [Theory, MemberData(nameof(Engines))]
    public void Without_proof_only_a_complete_export_allows_an_automatic_replacement(DatabaseEngine engine)
    {
        Assert.Null(Ask(engine, Replacement.Automatic, Complete));
        Assert.Contains(
            "'ham4db rebuild db1:1",
            Ask(engine, Replacement.Automatic, Incomplete),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "'ham4db rebuild db1:1",
            Ask(engine, Replacement.Automatic, export: null),
            StringComparison.Ordinal
        );
        Assert.StartsWith(
            "Not saved. The data was not changed.",
            Ask(engine, Replacement.Automatic, Failed),
            StringComparison.Ordinal
        );
    }

    [Theory, MemberData(nameof(Engines))]
    public void A_server_with_nothing_of_its_own_needs_no_export(DatabaseEngine engine) =>
        Assert.Null(Ask(engine, Replacement.Automatic, export: null, LogProof.NothingOwn));

    [Theory, MemberData(nameof(Engines))]
    public void Unacknowledged_commits_are_still_exported_as_well_as_the_engine_can(DatabaseEngine engine)
    {
        var afterIncomplete = Ask(engine, Replacement.Automatic, Incomplete, LogProof.NeverAcknowledged);

        Assert.Equal(engine == DatabaseEngine.OpenGauss, afterIncomplete is null);
        Assert.NotNull(Ask(engine, Replacement.Automatic, Failed, LogProof.NeverAcknowledged));
        Assert.Null(Ask(engine, Replacement.Automatic, export: null, LogProof.NeverAcknowledged));
    }

    [Theory, MemberData(nameof(Engines))]
    public void Only_force_overrides_a_failed_export(DatabaseEngine engine)
    {
        Assert.Null(Ask(engine, Replacement.Forced, Failed));
        Assert.NotNull(Ask(engine, Replacement.Requested, Failed));
        Assert.NotNull(Ask(engine, Replacement.KeepsTables, Failed));
    }

    [Theory, MemberData(nameof(Engines))]
    public void An_operator_needs_no_proof(DatabaseEngine engine)
    {
        Assert.Null(Ask(engine, Replacement.Requested, export: null));
        Assert.Null(Ask(engine, Replacement.KeepsTables, Incomplete));
        Assert.Equal(engine != DatabaseEngine.MySql, Ask(engine, Replacement.Requested, Incomplete) is null);
    }

    private static string? Ask(
        DatabaseEngine engine,
        Replacement replacement,
        ExportOutcome? export,
        LogProof proof = LogProof.None
    ) => ReplacementGate.WhyNot(new(engine, "db1", 1), replacement, export, proof);
}
