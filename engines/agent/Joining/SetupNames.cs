using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Ham4Db.Engines.Shared.Joining;
using Ham4Db.Engines.Shared.Tls;
using Ham4Db.OpenGaussAgent.Access;
using Ham4Db.OpenGaussAgent.Actions;
using Ham4Db.OpenGaussAgent.Commands;
using Ham4Db.OpenGaussAgent.Configuration;
using Ham4Db.OpenGaussAgent.Fencing;
using Ham4Db.OpenGaussAgent.Hosting;
using Ham4Db.OpenGaussAgent.Instances;
using Ham4Db.OpenGaussAgent.MySql;
using Ham4Db.OpenGaussAgent.PostgreSql;
using Ham4Db.OpenGaussAgent.Protocol;
using MySqlConnector;

namespace Ham4Db.OpenGaussAgent.Joining;

/// <summary>Checks the names and passwords of a request, which become parts of statements and files.</summary>
internal static class SetupNames
{
    /// <exception cref="ActionFailedException">One of them would need quoting.</exception>
    public static void Check(SetupRequest request)
    {
        Login?[] needed = request.Step switch
        {
            SetupStep.SetupAddAccounts or SetupStep.SetupDropAccounts or SetupStep.SetupAwaitCopy =>
            [
                request.Manager,
                request.Agent,
                request.Replica,
            ],
            SetupStep.SetupAddDatabase => [request.Owner, new() { User = request.Database, Password = "-" }],
            _ => [],
        };
        if (!Array.TrueForAll(needed, login => IsPlain(login?.User) && IsPlain(login?.Password)))
        {
            throw new ActionFailedException("Names and passwords must have 1 to 32 letters, digits, '-' and '_'.");
        }
    }

    private static bool IsPlain(string? text) =>
        text is { Length: > 0 and <= 32 }
        && text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_');
}
