using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>The interface's description, for programs and for people. It is made when it is first asked for, and stays.</summary>
internal sealed class DocumentationEndpoints : IEndpointGroup
{
    private readonly Lazy<Task<JsonObject>> _document;
    private readonly Lazy<Task<(byte[] Body, string Tag)>> _json;
    private readonly Lazy<Task<(byte[] Body, string Tag)>> _page;
    private IEndpointRouteBuilder? _endpoints;

    public DocumentationEndpoints()
    {
        _document = new(() =>
            DocumentMaker.MakeAsync(
                _endpoints!.DataSources.SelectMany(source => source.Endpoints).OfType<RouteEndpoint>()
            )
        );
        _json = new(async () => Tagged(JsonSerializer.SerializeToUtf8Bytes(await _document.Value, V2Json.Options)));
        _page = new(async () => Tagged(Encoding.UTF8.GetBytes(DocumentationPage.Make(await _document.Value))));
    }

    public void Map(RouteGroupBuilder group)
    {
        group
            .MapGet("/openapi.json", DocumentAsync)
            .Named(
                "GetOpenApi",
                "This description, as an OpenAPI document.",
                new() { Answer = typeof(JsonObject), IsVersioned = true }
            );
        group
            .MapGet("/docs", PageAsync)
            .Named("GetDocs", "This description, as a page.", new() { MediaType = "text/html", IsVersioned = true });
    }

    /// <summary>Tells it which endpoints there are.</summary>
    public void Describe(IEndpointRouteBuilder endpoints) => _endpoints = endpoints;

    public async Task<IResult> DocumentAsync()
    {
        var (body, tag) = await _json.Value;
        return new BodyAnswer(body, "application/json; charset=utf-8", tag);
    }

    public async Task<IResult> PageAsync(HttpResponse response)
    {
        var (body, tag) = await _page.Value;
        response.Headers.ContentSecurityPolicy = DocumentationPage.Policy;
        return new BodyAnswer(body, "text/html; charset=utf-8", tag);
    }

    private static (byte[] Body, string Tag) Tagged(byte[] body) =>
        (body, $"\"{Convert.ToHexStringLower(SHA256.HashData(body).AsSpan(0, 8))}\"");
}
