namespace Ham4Db.Functions.Work;

/// <summary>The work has ended, or another execution has claimed it or completed the step.</summary>
internal sealed class WorkSupersededException() : Exception("Another execution continues this work.");
