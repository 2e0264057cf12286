// The function app on Flex Consumption, and the plan that it runs on.

@description('Name of the app; it is part of its address.')
param name string

param location string
param tags object

@description('Instances in several zones; every always-ready group then needs at least two.')
param zoneRedundant bool

@description('Memory of an instance in megabytes.')
@allowed([512, 2048, 4096])
param instanceMemoryMB int

@description('Instances that may run at the same time, those of all functions together.')
@minValue(1)
@maxValue(1000)
param maximumInstanceCount int

@description('Instances that always run, by group: http, durable, or function: and its name.')
param alwaysReady { name: string, instanceCount: int }[]

@description('Whether each instance is a manager with an embedded engine.')
param embeddedManagers bool

param identityId string
param identityClientId string
param subnetId string

@description('Where the package lies that the app runs from.')
param packagesUri string

@description('Keys of the configuration and their values.')
param configuration object

@description('Keys of the configuration whose values are in the vault, and the names of their secrets.')
param vaultNamesByKey object

@description('The keys in use, for the next deployment to read.')
param keyState string

param vaultUri string
param blobUri string
param queueUri string
param tableUri string

@description('Empty selects the Azure Storage provider.')
param schedulerEndpoint string

param hub string
param insightsConnectionString string

@description('False lets callers in through the private endpoint only; packages too can then only be deployed from inside.')
param public bool

@description('Addresses and ranges that may call the app over the Internet; empty for all.')
param allowedCallers string[]

var plain = reduce(items(configuration), {}, (all, item) => union(all, { 'Ham4Db__${item.key}': item.value }))
// The platform reads these with keyVaultReferenceIdentity.
// https://learn.microsoft.com/azure/app-service/app-service-key-vault-references
var secret = toObject(
  items(vaultNamesByKey),
  item => 'Ham4Db__${item.key}',
  item => '@Microsoft.KeyVault(SecretUri=${vaultUri}secrets/${item.value})'
)
var platform = {
  APPLICATIONINSIGHTS_AUTHENTICATION_STRING: 'Authorization=AAD;ClientId=${identityClientId}'
  APPLICATIONINSIGHTS_CONNECTION_STRING: insightsConnectionString
  AZURE_CLIENT_ID: identityClientId
  AzureWebJobsStorage__blobServiceUri: blobUri
  AzureWebJobsStorage__clientId: identityClientId
  AzureWebJobsStorage__credential: 'managedidentity'
  AzureWebJobsStorage__queueServiceUri: queueUri
  AzureWebJobsStorage__tableServiceUri: tableUri
  HAM4DB_EMBEDDED_MANAGER: embeddedManagers ? 'true' : 'false'
  // Started out of the platform's placeholder, apps on .NET 10 can end with exit code 139.
  WEBSITE_USE_PLACEHOLDER_DOTNETISOLATED: '0'
}
var schedulerProvider = {
  DURABLE_TASK_SCHEDULER_CONNECTION_STRING: 'Endpoint=${schedulerEndpoint};Authentication=ManagedIdentity;ClientID=${identityClientId}'
  TASKHUB_NAME: hub
}
var storageProvider = {
  // The prober and the orchestrations run on different instances, so every recovery waits for a poll.
  AzureFunctionsJobHost__extensions__durableTask__storageProvider__maxQueuePollingInterval: '00:00:00.2'
}
var own = {
  Ham4Db__DataFolder: '/tmp/ham4db'
  Ham4Db__Storage: tableUri
}

resource plan 'Microsoft.Web/serverfarms@2024-11-01' = {
  name: name
  location: location
  tags: tags
  kind: 'functionapp'
  sku: {
    name: 'FC1'
    tier: 'FlexConsumption'
  }
  properties: {
    reserved: true
    zoneRedundant: zoneRedundant
  }
}

resource app 'Microsoft.Web/sites@2024-11-01' = {
  name: name
  location: location
  tags: union(tags, empty(keyState) ? {} : { 'ham4db-keys': keyState })
  kind: 'functionapp,linux'
  identity: {
    type: 'UserAssigned'
    userAssignedIdentities: { '${identityId}': {} }
  }
  properties: {
    serverFarmId: plan.id
    httpsOnly: true
    // The front end ends TLS, and could only forward a client certificate in a header. Agents send a token instead.
    // https://learn.microsoft.com/azure/app-service/app-service-web-configure-tls-mutual-auth
    clientCertEnabled: false
    keyVaultReferenceIdentity: identityId
    virtualNetworkSubnetId: subnetId
    publicNetworkAccess: public ? 'Enabled' : 'Disabled'
    functionAppConfig: {
      deployment: {
        storage: {
          type: 'blobContainer'
          value: packagesUri
          authentication: {
            type: 'UserAssignedIdentity'
            userAssignedIdentityResourceId: identityId
          }
        }
      }
      runtime: {
        name: 'dotnet-isolated'
        version: '11.0'
      }
      scaleAndConcurrency: {
        instanceMemoryMB: instanceMemoryMB
        maximumInstanceCount: maximumInstanceCount
        alwaysReady: alwaysReady
        // An open page is a request that lasts. With the platform's few to an instance, each handful of pages would have one of its own.
        triggers: { http: { perInstanceConcurrency: 100 } }
      }
    }
    siteConfig: {
      minTlsVersion: '1.2'
      ipSecurityRestrictionsDefaultAction: public && empty(allowedCallers) ? 'Allow' : 'Deny'
      ipSecurityRestrictions: [
        for (range, index) in allowedCallers: {
          name: 'caller-${index}'
          action: 'Allow'
          priority: 100 + index
          ipAddress: range
        }
      ]
    }
  }

  // A deployment sets them all: what is not here is gone afterwards.
  resource settings 'config' = {
    name: 'appsettings'
    properties: union(
      { Ham4Db__HTTPAdvertise: 'https://${app.properties.defaultHostName}' },
      plain,
      secret,
      platform,
      empty(schedulerEndpoint) ? storageProvider : schedulerProvider,
      own
    )
  }

  // Packages are deployed with an identity, never with a password.
  resource ftp 'basicPublishingCredentialsPolicies' = {
    name: 'ftp'
    properties: { allow: false }
  }

  resource scm 'basicPublishingCredentialsPolicies' = {
    name: 'scm'
    properties: { allow: false }
  }
}

output id string = app.id
output hostName string = app.properties.defaultHostName
