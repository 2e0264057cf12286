using System.Reflection;
using Ham4Db.Core.Model;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Records;
using Microsoft.Azure.Functions.Worker;

namespace Ham4Db.Functions.Tests.Hosting;

/// <summary>Names that stand in stored histories, messages and queues, as the first release wrote them. Others may come; none of these may go.</summary>
public sealed class DurableNamesTests
{
    private const string Functions = """
        Api AskBeforeOperation AskBeforeRecovery ClusterEntity Decide DiscoverInstance DiscoverLater ExecuteOperation ExecuteRepair OperateCluster PrepareFailover PrepareOperation
        PrepareRepair PrepareTakeover Probe ProbeShard PromoteCandidate Purge RecoverCluster RejoinDemoted RejoinInstance RejoinOldPrimary RepointReplicas SwitchPrimary UndoFailover Upkeep
        """;

    private const string Operations = """
        AbandonRecovery Acknowledge ApproveRejoin BeginDowntime BeginMaintenance BeginPromotion BeginUndo CancelOperation ChangeSettings CloseOperation CloseRecovery Detect EndDowntime
        EndMaintenance Expire MoveInstance OpenOperation OpenRecovery Refuse RegisterPromotionRule RegisterVirtualName ReportRejoin SetAlias SetRecoveriesDisabled SettleLost
        """;

    private static readonly char[] Space = [' ', '\n', '\r'];

    [Fact]
    public void Functions_keep_their_names()
    {
        var functions = typeof(RecoverCluster)
            .Assembly.GetTypes()
            .SelectMany(t => t.GetMethods())
            .Select(m => m.GetCustomAttribute<FunctionAttribute>()?.Name)
            .OfType<string>()
            .ToHashSet();
        Assert.Empty(Functions.Split(Space, StringSplitOptions.RemoveEmptyEntries).Except(functions));
    }

    [Fact]
    public void Operations_of_the_entity_keep_their_names_and_each_has_its_method()
    {
        var methods = typeof(ClusterEntity)
            .GetMethods(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly)
            .Select(m => m.Name);
        var names = typeof(ClusterOperations).GetFields().Select(f => (string)f.GetRawConstantValue()!).ToHashSet();
        Assert.Equal(methods.Where(m => m != "RunAsync").Order(), names.Order());
        Assert.Empty(Operations.Split(Space, StringSplitOptions.RemoveEmptyEntries).Except(names));
    }

    [Fact]
    public void An_id_is_never_longer_than_the_scheduler_of_Azure_takes_and_stays_what_it_was_below_that()
    {
        var (near, far) = (
            new InstanceKey(DatabaseEngine.MySql, "db-1.example.com", 3306),
            new InstanceKey(DatabaseEngine.MySql, new string('x', 200), 3306)
        );
        Assert.Equal(
            "rejoin:mysql-377afdc548:db-1.example.com:3306",
            RejoinInstance.InstanceId("mysql-377afdc548", near)
        );
        Assert.InRange(RejoinInstance.InstanceId("mysql-377afdc548", far).Length, 50, 100);
        Assert.NotEqual(
            RejoinInstance.InstanceId("mysql-377afdc548", far),
            RejoinInstance.InstanceId("mysql-377afdc548", far with { Port = 3307 })
        );
    }
}
