using System.Reflection;
using System.Text.Json;
using Ham4Db.Core.Model;
using Ham4Db.Functions.Api;
using Ham4Db.Functions.Hosting;
using Ham4Db.Functions.Records;
using Ham4Db.Functions.Tests.Api.Fixtures;

namespace Ham4Db.Functions.Tests.Compatibility;

/// <summary>A property of an internal record must not become a released field by accident.</summary>
public sealed class ReleasedFieldTests(ReadOnlyFleet fleet) : IClassFixture<ReadOnlyFleet>
{
    [Fact]
    public async Task Internal_records_show_only_their_released_fields()
    {
        var records = typeof(RecoveryRecord)
            .Assembly.GetTypes()
            .Where(type => type.Namespace == typeof(RecoveryRecord).Namespace)
            .Concat(typeof(ClusterMember).Assembly.GetTypes())
            .Select(type => type.Name)
            .ToHashSet();
        var document = (await fleet.Host.GetAsync("/api/v2/openapi.json")).Raw;

        var shown = document
            .GetProperty("components")
            .GetProperty("schemas")
            .EnumerateObject()
            .Where(schema => records.Contains(schema.Name) && schema.Value.TryGetProperty("properties", out _))
            .SelectMany(
                schema => schema.Value.GetProperty("properties").EnumerateObject(),
                (schema, field) => (schema.Name, field.Name)
            );

        var added = shown.Except(FirstRelease.Read("records")).ToList();
        Assert.True(
            added.Count == 0,
            $"To keep these fields internal, put a view in front of the record. To release them, list them in records.txt: {string.Join(", ", added)}"
        );
        FirstRelease.AssertKept("records", shown);
    }

    [Theory]
    [InlineData(typeof(ClusterMember), typeof(ClusterMemberView))]
    [InlineData(typeof(DemotedInstance), typeof(DemotedInstanceView))]
    [InlineData(typeof(DesiredState), typeof(DesiredView))]
    [InlineData(typeof(RebuildRecord), typeof(RebuildRecordView))]
    [InlineData(typeof(RecoveryRecord), typeof(RecoveryRecordView))]
    [InlineData(typeof(Core.Planning.RecoveryPlan), typeof(RecoveryPlanView))]
    public void A_view_has_the_values_of_its_record(Type recordType, Type viewType)
    {
        var of = viewType.GetMethod("Of", BindingFlags.Public | BindingFlags.Static)!;
        foreach (var property in recordType.GetProperties().Where(property => property.CanWrite))
        {
            // One property at a time differs from its default, so that an omission or a mix-up shows.
            var record = Samples.Of(recordType);
            property.SetValue(record, Vary(property.GetValue(record)));

            var view = of.Invoke(null, [record]);

            AssertSameFields(record, view);
            if (viewType.GetMethod("ToRecord") is { } back)
            {
                AssertSameFields(back.Invoke(view, []), view);
            }
        }
    }

    private static void AssertSameFields(object? record, object? view)
    {
        var stored = JsonSerializer.SerializeToElement(record, V2Json.Options);
        foreach (var field in JsonSerializer.SerializeToElement(view, V2Json.Options).EnumerateObject())
        {
            // A released field outlives its property.
            if (stored.TryGetProperty(field.Name, out var value))
            {
                Assert.Equal($"{field.Name}: {value.GetRawText()}", $"{field.Name}: {field.Value.GetRawText()}");
            }
        }
    }

    private static object? Vary(object? value) =>
        value switch
        {
            bool flag => !flag,
            string => "varied",
            int number => number + 1,
            long number => number + 1,
            TimeSpan span => span + TimeSpan.FromSeconds(1),
            DateTimeOffset at => at.AddDays(1),
            InstanceKey key => key with { Port = key.Port + 1 },
            Enum word => Enum.GetValues(word.GetType()).Cast<Enum>().Last(other => !other.Equals(word)),
            _ => value,
        };
}
