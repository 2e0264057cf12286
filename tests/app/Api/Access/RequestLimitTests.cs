using System.Diagnostics;
using System.Net;
using Ham4Db.Functions.Api;
using Ham4Db.Functions.Tests.Api.Fixtures;

namespace Ham4Db.Functions.Tests.Api.Access;

/// <summary>The sizes that docs/api.md states, from both sides: what people bring is taken, and what is larger is refused in words.</summary>
public sealed class RequestLimitTests(ReadOnlyFleet fleet) : IClassFixture<ReadOnlyFleet>
{
    [Theory]
    [InlineData("/api/v2/tags?query=", "application/problem+json")]
    [InlineData("/api/tagged?tag=", "application/json")]
    public async Task A_path_has_eight_thousand_characters(string path, string type)
    {
        var room = RequestGuard.MaxPath - path.Length;
        Assert.NotEqual(
            HttpStatusCode.RequestUriTooLong,
            (await fleet.Host.GetAsync(path + new string('a', room))).Status
        );
        var refused = await fleet.Host.GetAsync(path + new string('a', room + 1));
        Assert.Equal((HttpStatusCode.RequestUriTooLong, type), (refused.Status, refused.ContentType));
        Assert.Contains("longer than 8192 characters", refused.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Headers_have_thirty_two_kibibytes_and_are_a_hundred()
    {
        Assert.Equal(HttpStatusCode.OK, (await AskAsync(("X-Long", new string('a', 30_000)))).Status);
        Assert.Equal(
            HttpStatusCode.RequestHeaderFieldsTooLarge,
            (await AskAsync(("X-Long", new string('a', RequestGuard.MaxHeaders)))).Status
        );
        Assert.Equal(HttpStatusCode.OK, (await AskAsync(Many(90))).Status);
        Assert.Equal(HttpStatusCode.RequestHeaderFieldsTooLarge, (await AskAsync(Many(101))).Status);
        static (string, string)[] Many(int count) => [.. Enumerable.Range(0, count).Select(i => ($"X-{i}", "a"))];
        Task<ApiReply> AskAsync(params (string, string)[] headers) => fleet.Host.GetAsync("/api/v2/clusters", headers);
    }

    [Fact]
    public async Task A_body_that_does_not_say_its_length_is_cut_off_too()
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "/api/v2/pools")
        {
            // With more, the client could still be writing when the server closes the connection.
            Content = new StreamContent(new Endless(RequestGuard.MaxBody + 1)),
        };
        request.Headers.TransferEncodingChunked = true;
        using var response = await fleet.Host.Http.SendAsync(request, ApiHost.Cancellation);
        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, response.StatusCode);
    }

    [Theory]
    [InlineData("/api/v2/agents")]
    [InlineData("/api/v2/alerts/prometheus")]
    public async Task Json_is_nested_sixty_four_levels_deep_and_no_deeper(string path)
    {
        var deep = await fleet.Host.PostAsync(path, Nested(65));
        Assert.Equal(HttpStatusCode.BadRequest, deep.Status);
        Assert.Contains("nested deeper than 64 levels", deep.Text, StringComparison.Ordinal);
        Assert.DoesNotContain(
            "nested deeper",
            (await fleet.Host.PostAsync(path, Nested(64))).Text,
            StringComparison.Ordinal
        );
        static string Nested(int levels) =>
            $$"""{"more":{{new string('[', levels - 1)}}{{new string(']', levels - 1)}}}""";
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_pool_has_two_thousand_instances_in_both_faces(bool v2)
    {
        await using var host = await ApiHost.StartAsync(options => options with { SupportFuzzyPoolHostnames = true });
        Assert.Equal(HttpStatusCode.OK, (await SubmitAsync(2000)).Status);
        Assert.Contains("a pool may have 2000", (await SubmitAsync(2001)).Text, StringComparison.Ordinal);
        Assert.Equal(
            2000,
            Assert
                .Single((await host.GetAsync("/api/v2/pools")).Raw.EnumerateArray())
                .GetProperty("instances")
                .GetArrayLength()
        );

        Task<ApiReply> SubmitAsync(int count)
        {
            // As long as the names that clouds give, and written as clients of the older face write them.
            var names = Enumerable
                .Range(0, count)
                .Select(i => $"ip-10-0-{i / 250}-{i % 250}.eu-west-1.compute.invalid:3306");
            return v2
                ? host.PostAsync(
                    "/api/v2/pools",
                    $$"""{"name":"readers","instances":["{{string.Join("\",\"", names)}}"]}"""
                )
                : host.GetAsync(
                    "/api/submit-pool-instances/readers?instances=" + Uri.EscapeDataString(string.Join(',', names))
                );
        }
    }

    [Fact]
    public async Task Of_a_message_a_thousand_alerts_are_read_and_it_is_said_so()
    {
        var alerts = string.Join(
            ',',
            Enumerable
                .Range(0, 1200)
                .Select(i => $$$"""{"labels":{"alertname":"a{{{i}}}","instance":"h{{{i}}}.invalid:1"}}""")
        );
        var start = Stopwatch.GetTimestamp();
        var reply = await fleet.Host.PostAsync(
            "/api/v2/alerts/prometheus",
            $$"""{"version":"4","alerts":[{{alerts}}]}"""
        );
        Assert.True(Stopwatch.GetElapsedTime(start) < TimeSpan.FromSeconds(20));
        var ignored = reply.Raw.GetProperty("ignored").EnumerateArray().ToList();
        Assert.Equal(1001, ignored.Count);
        Assert.Contains(
            "200 further alerts were not read",
            ignored[^1].GetProperty("reason").GetString(),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_page_has_two_hundred_rows()
    {
        Assert.Equal(HttpStatusCode.OK, (await fleet.Host.GetAsync("/api/v2/instances?size=200")).Status);
        Assert.Equal(HttpStatusCode.BadRequest, (await fleet.Host.GetAsync("/api/v2/instances?size=201")).Status);
    }

    /// <summary>So many blanks, which nobody holds in memory.</summary>
    private sealed class Endless(long length) : Stream
    {
        private long _left = length;

        public override bool CanRead => true;

        public override bool CanSeek => false;

        public override bool CanWrite => false;

        public override long Length => throw new NotSupportedException();

        public override long Position
        {
            get => throw new NotSupportedException();
            set => throw new NotSupportedException();
        }

        public override int Read(byte[] buffer, int offset, int count)
        {
            var read = (int)Math.Min(count, _left);
            Array.Fill(buffer, (byte)' ', offset, read);
            _left -= read;
            return read;
        }

        public override void Flush() { }

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
    }
}
