using System.Collections.Concurrent;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Ham4Db.Functions.Configuration;

/// <summary>
/// Lets a setting that names a PEM file contain the PEM text instead, for hosts on which no files can be installed.
/// Database drivers need a path, so the text is kept in a deleted file that this process holds open.
/// </summary>
internal static class InlinePem
{
    private static readonly ConcurrentDictionary<string, SafeFileHandle> Files = new(StringComparer.Ordinal);

    /// <summary>A path to the text if the value is PEM text, and otherwise the value.</summary>
    public static string PathOf(string value) =>
        value.Contains("-----BEGIN ", StringComparison.Ordinal)
            ? $"/proc/self/fd/{Files.GetOrAdd(value, Store).DangerousGetHandle()}"
            : value;

    private static SafeFileHandle Store(string text)
    {
        var folder = Directory.CreateTempSubdirectory("ham4db-pem-");
        var file = File.OpenHandle(
            Path.Combine(folder.FullName, "pem"),
            FileMode.CreateNew,
            FileAccess.Write,
            FileShare.Read
        );
        folder.Delete(recursive: true);
        RandomAccess.Write(file, Encoding.UTF8.GetBytes(text), fileOffset: 0);
        return file;
    }
}
