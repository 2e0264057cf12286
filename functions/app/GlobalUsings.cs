global using Ham4Db.Core.Determinism;
global using Ham4Db.Core.Model;
global using Ham4Db.Functions.Records;
global using Microsoft.Azure.Functions.Worker;
global using Microsoft.DurableTask;
global using Microsoft.DurableTask.Client;
global using Microsoft.DurableTask.Entities;
global using Microsoft.Extensions.Logging;
