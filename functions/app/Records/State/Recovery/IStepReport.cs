namespace Ham4Db.Functions.Records;

/// <summary>The output of an activity. Its stored form stays as it is, because running recoveries are replayed from it.</summary>
public interface IStepReport
{
    /// <summary>What the output means for the recovery.</summary>
    StepResult ToResult();
}
