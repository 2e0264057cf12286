using System.Net.Sockets;

namespace Ham4Db.Engines.Shared;

/// <summary>A driver's connection that is kept between questions.</summary>
internal interface IKeptConnection : IDisposable
{
    /// <summary>Whether another question can be asked over it.</summary>
    bool IsUsable { get; }

    /// <summary>Its socket, to be watched and never read; null where the driver does not give it away.</summary>
    Socket? Socket { get; }
}
