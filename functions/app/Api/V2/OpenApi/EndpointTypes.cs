using System.Reflection;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>Declares request and response types, which the library cannot infer from handlers that read their own bodies.</summary>
internal static class EndpointTypes
{
    /// <summary>The library keeps one type per status. A second type has this status until <see cref="OperationTransformer"/> merges the two.</summary>
    public const int AlternativeStatus = 299;

    /// <summary>The media type of requests and responses.</summary>
    public const string Json = "application/json";

    /// <summary>Returns a copy for the document only: on a live route, this metadata would reject other content types.</summary>
    public static RouteEndpoint Declare(RouteEndpoint endpoint) =>
        new(
            endpoint.RequestDelegate!,
            endpoint.RoutePattern,
            endpoint.Order,
            new EndpointMetadataCollection(endpoint.Metadata.Concat(Metadata(endpoint))),
            endpoint.DisplayName
        );

    private static IEnumerable<object> Metadata(RouteEndpoint endpoint)
    {
        var doc = endpoint.Metadata.GetMetadata<EndpointDoc>() ?? new EndpointDoc();
        var answer = doc.Answer ?? AnswerOf(endpoint.Metadata.GetMetadata<MethodInfo>()?.ReturnType) ?? typeof(void);
        var methods = endpoint.Metadata.GetRequiredMetadata<IHttpMethodMetadata>().HttpMethods;
        yield return doc;
        yield return AccessTable.Of(endpoint)!;
        // HEAD is GET without the body, and needs no description.
        yield return new HttpMethodMetadata(methods.Where(method => !HttpMethods.IsHead(method)));
        yield return new ProducesResponseTypeMetadata(
            doc.Status,
            doc.MediaType is null ? answer : typeof(string),
            [doc.MediaType ?? Json]
        );
        if (doc.Starts)
        {
            yield return new ProducesResponseTypeMetadata(202, answer, [Json]);
        }
        if ((doc.Plan ?? doc.Or) is { } alternative)
        {
            yield return new ProducesResponseTypeMetadata(AlternativeStatus, alternative, [Json]);
        }
        yield return new ProducesResponseTypeMetadata(400, typeof(V2Problem), [V2Problem.ContentType]);
        if (doc.Body is not null)
        {
            yield return new AcceptsMetadata([Json], doc.Body, doc.IsBodyOptional);
        }
    }

    private static Type? AnswerOf(Type? type) =>
        type switch
        {
            { IsGenericType: true } when type.GetGenericTypeDefinition() == typeof(Task<>) => AnswerOf(
                type.GetGenericArguments()[0]
            ),
            { IsGenericType: true } when type.GetGenericTypeDefinition() == typeof(JsonHttpResult<>) =>
                type.GetGenericArguments()[0],
            _ => null,
        };
}
