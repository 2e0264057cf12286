using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Hosting;
using Ham4Db.Functions.Publishing;
using Ham4Db.Functions.Records;
using Microsoft.Azure.Functions.Worker.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

var builder = FunctionsApplication.CreateBuilder(args);
if (StartConfiguration.Load(builder.Configuration, Console.Error) is not { } configuration)
{
    return StartConfiguration.Unusable;
}
builder.ConfigureFunctionsWebApplication();

// The framework tells of each request and of each orchestration that is started.
builder.Logging.AddFilter("Microsoft", LogLevel.Warning);
builder.Services.AddSingleton<IShardQueue, StorageShardQueue>();
using var embedded = StartConfiguration.IsEmbedded(builder.Configuration) ? new EmbeddedManager() : null;
embedded?.Register(builder.Services);
if (embedded is not null && builder.Environment.IsDevelopment())
{
    // The host drops lines that belong to no invocation, but it relays the console.
    builder.Logging.AddSimpleConsole(console => console.SingleLine = true);
}

// Azure ends a silent request after 230 s.
builder.Services.AddSingleton(new RequestLimit(TimeSpan.FromSeconds(200)));
builder.Services.AddHam4Db(configuration).AddHostedService<RecoveryWarmup>();
builder.Services.AddOpenTelemetryExport(builder.Configuration);
builder.Services.AddAzureMonitorExport(builder.Configuration);
NeededFunctions.Register(builder.Services, isEmbedded: embedded is not null);
await builder.Build().RunAsync();
return 0;
