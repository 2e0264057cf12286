using System.Net.Sockets;
using Google.Protobuf;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;
using Ham4Db.Engines.Shared.Joining;

namespace Ham4Db.Agent.Joining;

/// <summary>
/// The agent has no privileges, but it needs root for the server's unit, and for the option files and the root account
/// of MySQL and MariaDB. systemd starts this helper for each connection to a socket that only the server's account can open, so
/// neither polkit nor sudo is needed. It takes only the fixed steps of <see cref="SetupStep"/>.
/// </summary>
internal sealed class RootHelper : IServerSetup
{
    public const string SocketPath = "/run/ham4db-agent-helper.sock";
    public const string Unit = "ham4db-agent-helper";

    private static readonly TimeSpan Limit = TimeSpan.FromHours(1);

    /// <summary>Answers one request from standard input. The arguments come from the helper's unit, which only root can change.</summary>
    public static async Task<int> ServeAsync(IServerSetup server)
    {
        await using var input = Console.OpenStandardInput();
        await using var output = Console.OpenStandardOutput();
        var request = SetupRequest.Parser.ParseDelimitedFrom(input);
        SetupAnswer answer;
        try
        {
            SetupNames.Check(request);
            answer = await server.RunAsync(request, CancellationToken.None);
        }
        catch (Exception exception) when (exception is ActionFailedException or JoinException or IOException)
        {
            answer = new() { Problems = { exception.Message } };
        }

        answer.WriteDelimitedTo(output);
        return 0;
    }

    /// <summary>The agent's StartCommand and StopCommand.</summary>
    public static async Task<int> ControlAsync(SetupStep step)
    {
        var answer = await new RootHelper().RunAsync(new() { Step = step }, CancellationToken.None);
        await Console.Error.WriteAsync(string.Join('\n', answer.Problems));
        return answer.Problems.Count == 0 ? 0 : 1;
    }

    public async Task<SetupAnswer> RunAsync(SetupRequest request, CancellationToken cancellationToken)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified)
        {
            ReceiveTimeout = (int)Limit.TotalMilliseconds,
        };
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(SocketPath), cancellationToken);
            await using var stream = new NetworkStream(socket);
            request.WriteDelimitedTo(stream);
            return await Task.Run(() => SetupAnswer.Parser.ParseDelimitedFrom(stream), cancellationToken);
        }
        catch (Exception exception) when (exception is SocketException or IOException)
        {
            return new()
            {
                Problems =
                {
                    $"The agent's helper does not respond. Check 'systemctl status {Unit}.socket', or repeat 'ham4db-agent join'.",
                },
            };
        }
    }
}
