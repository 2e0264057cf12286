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

/// <summary>The steps of the setup that depend on the engine.</summary>
internal interface IServerSetup
{
    /// <exception cref="ActionFailedException">The step has failed.</exception>
    Task<SetupAnswer> RunAsync(SetupRequest request, CancellationToken cancellationToken);
}
