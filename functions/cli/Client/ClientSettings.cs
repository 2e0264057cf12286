using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Ham4Db.Cli.Client;

/// <summary>The CLI's own configuration, which <c>ham4db init</c> or the deployment writes. It applies when no address is given.</summary>
/// <param name="Api">The managers' URLs, separated by spaces.</param>
/// <param name="Token">The token for them.</param>
/// <param name="Authority">The certificates of their CA.</param>
internal sealed record ClientSettings(string Api, string Token, string Authority)
{
    public const string SystemFile = "/etc/ham4db/client.json";

    /// <summary>A program and its arguments that print a token, for one that expires. It replaces <see cref="Token"/>.</summary>
    public IReadOnlyList<string>? TokenCommand { get; init; }

    /// <returns>Null if there is no file.</returns>
    /// <exception cref="CliException">The file cannot be used.</exception>
    public static ClientSettings? Find(CliEnvironment environment)
    {
        var own = environment.Variable("HOME") is { Length: > 0 } home
            ? Path.Combine(home, ".config/ham4db/client.json")
            : null;
        return Array.Find([own, SystemFile], File.Exists) is { } path ? Read(path) : null;
    }

    /// <exception cref="CliException">The file cannot be used.</exception>
    public static ClientSettings Read(string path)
    {
        try
        {
            var settings = JsonSerializer.Deserialize(
                File.ReadAllText(path),
                ClientSettingsJson.Default.ClientSettings
            );
            return settings is { Api: not null, Token: not null, Authority: not null }
                ? settings
                : throw new JsonException("It needs Api, Token and Authority.");
        }
        catch (UnauthorizedAccessException)
        {
            throw new CliException(
                ExitCodes.Unauthorized,
                $"Only root can read {path}. Use sudo, or copy that file to ~/.config/ham4db/client.json."
            );
        }
        catch (Exception exception) when (exception is IOException or JsonException)
        {
            throw new CliException(ExitCodes.Configuration, $"{path} cannot be used: {exception.Message}", exception);
        }
    }

    /// <summary>A client for these managers. Credentials from options or variables take precedence.</summary>
    public ApiClient Connect(ApiCredentials given) =>
        new(
            ApiClient.ParseAddresses(Api)
                ?? throw new CliException(ExitCodes.Configuration, $"Api in client.json is not a list of URLs: {Api}"),
            given.Header is null ? ApiCredentials.Bearer(FindToken()) : given,
            Authority
        );

    public string ToJson() =>
        new JsonObject
        {
            [nameof(Api)] = Api,
            [nameof(Token)] = Token,
            [nameof(Authority)] = Authority,
        }.ToJsonString(new() { WriteIndented = true }) + "\n";

    public override string ToString() => Api;

    // The program keeps the terminal's input and error output, so that it can ask the user to sign in.
    private string FindToken()
    {
        if (TokenCommand is not [var program, ..])
        {
            return Token;
        }

        try
        {
            using var process = Process.Start(
                new ProcessStartInfo(program, TokenCommand.Skip(1))
                {
                    UseShellExecute = false,
                    RedirectStandardOutput = true,
                }
            )!;
            var token = process.StandardOutput.ReadToEnd().Trim();
            process.WaitForExit();
            return process.ExitCode == 0 && token.Length > 0 && !token.Any(char.IsWhiteSpace)
                ? token
                : throw new CliException(
                    ExitCodes.Unauthorized,
                    $"TokenCommand in client.json has printed no token. Sign in with {program}, or set {ApiCredentials.TokenVariable}."
                );
        }
        catch (Exception exception) when (exception is Win32Exception or InvalidOperationException)
        {
            throw new CliException(
                ExitCodes.Configuration,
                $"TokenCommand in client.json cannot start '{program}'. Install it, or set {ApiCredentials.TokenVariable}.",
                exception
            );
        }
    }
}
