using System.Text;

namespace Ham4Db.Agent.PostgreSql;

/// <summary>
/// A <c>standby.signal</c> file that fences a former primary. It works without the agent, and a deliberate promotion
/// removes it. PostgreSQL ignores the content, which distinguishes the fence from the empty file of an ordinary standby.
/// </summary>
/// <param name="Order">The recovery that set the fence.</param>
/// <param name="StoppedPrimary">The agent told the running primary to stop.</param>
internal sealed record StandbyFence(string Order, bool StoppedPrimary)
{
    private const string Heading = "Fenced by ham4db-agent";
    private const string Stopped = "stopped";

    public static string PathIn(string dataFolder) => Path.Combine(dataFolder, "standby.signal");

    /// <returns>Null if the server is not fenced.</returns>
    public static StandbyFence? Read(string dataFolder)
    {
        try
        {
            var path = PathIn(dataFolder);
            var lines = File.Exists(path) ? File.ReadAllLines(path) : [];
            return lines is [Heading, var order, var state] ? new(order, state == Stopped) : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    public static bool IsOrdinaryStandby(string dataFolder) =>
        File.Exists(PathIn(dataFolder)) && Read(dataFolder) is null;

    public byte[] Content => Encoding.UTF8.GetBytes($"{Heading}\n{Order}\n{(StoppedPrimary ? Stopped : "held")}\n");
}
