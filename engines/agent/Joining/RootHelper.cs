using System.Net.Sockets;
using Google.Protobuf;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Joining;

/// <summary>
/// The agent has no privileges, but it needs root for the server's unit, for the host's update, and for the option files
/// and the root account of MySQL and MariaDB. systemd starts this helper for each connection to a socket that only the server's account can open, so
/// neither polkit nor sudo is needed. It takes only the fixed steps of <see cref="SetupStep"/>.
/// </summary>
/// <remarks>
/// That account controls the requests, the server's socket and the server's answers. See <see cref="SetupNames"/>,
/// <see cref="ServerSocket"/> and <see cref="ForeignText"/>.
/// </remarks>
internal sealed class RootHelper : IServerSetup
{
    public const string SocketPath = "/run/ham4db-agent-helper.sock";
    public const string Unit = "ham4db-agent-helper";
    public const string Silence =
        $"The agent's helper does not respond. Check 'systemctl status {Unit}.socket', or repeat 'ham4db-agent join'.";

    private static readonly TimeSpan Limit = TimeSpan.FromHours(1);

    /// <summary>Answers one request from standard input. The arguments come from the helper's unit, which only root can change.</summary>
    public static async Task<int> ServeAsync(IServerSetup server, string serverUnit)
    {
        await using var input = Console.OpenStandardInput();
        await using var output = Console.OpenStandardOutput();
        SetupAnswer answer;
        try
        {
            var request = ReadRequest(input);
            SetupNames.Check(request);
            var target = HostUpdate.Handles(request.Step) ? new HostUpdate(serverUnit) : server;
            answer = await target.RunAsync(request, CancellationToken.None);
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // The server's answers can be of any shape.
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
            return new() { Problems = { Silence } };
        }
    }

    // The length comes first, in seven bits per byte. Three bytes limit a request to 2 MB.
    private static SetupRequest ReadRequest(Stream input)
    {
        const string Refusal = "The request is damaged or too large.";
        var (length, next) = (0, 0x80);
        for (var shift = 0; shift < 21 && next >= 0x80; shift += 7)
        {
            next = input.ReadByte();
            length |= (next & 0x7f) << shift;
        }

        if (next is < 0 or >= 0x80)
        {
            throw new ActionFailedException(Refusal);
        }

        try
        {
            var bytes = new byte[length];
            input.ReadExactly(bytes);
            return SetupRequest.Parser.ParseFrom(bytes);
        }
        catch (IOException exception)
        {
            throw new ActionFailedException(Refusal, exception);
        }
    }
}
