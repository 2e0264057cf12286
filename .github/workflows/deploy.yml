# Builds and tests every change; deploys what was tested, to the resource group of the environment that is chosen by hand.
name: Build, test, deploy

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
    inputs:
      size:
        description: Which parameters the infrastructure is deployed with
        type: choice
        options: [small, standard, highlyavailable]
        default: standard
      environment:
        description: Environment of this repository that is deployed to
        type: environment
        required: true

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event.inputs.environment || github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

env:
  HAM4DB_DURABLE_PROVIDER: ${{ vars.HAM4DB_DURABLE_PROVIDER }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    # The suites need Debian 12, and root with the right to create namespaces and mounts.
    container:
      image: node:26-bookworm
      options: --privileged --init --shm-size=2g
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - run: .github/prepare.sh
      - run: ./.ci/run
      - uses: actions/upload-artifact@v5
        if: always()
        with:
          name: tests
          path: artifacts/tests

  package:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - name: Package for Azure Functions
        run: infra/package.sh artifacts/ham4db.zip
      # Kept for as long as somebody may want to go back to it.
      - uses: actions/upload-artifact@v5
        with:
          name: package
          path: artifacts/ham4db.zip
          retention-days: 90

  deploy:
    if: github.event_name == 'workflow_dispatch'
    needs: [test, package]
    runs-on: ${{ vars.DEPLOY_RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 60
    environment: ${{ inputs.environment }}
    permissions:
      contents: read
      id-token: write
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v5
        with:
          name: package
          path: artifacts
      - uses: azure/login@v2
        with:
          client-id: ${{ vars.AZURE_CLIENT_ID }}
          tenant-id: ${{ vars.AZURE_TENANT_ID }}
          subscription-id: ${{ vars.AZURE_SUBSCRIPTION_ID }}
      - name: Infrastructure and package
        env:
          GROUP: ${{ vars.AZURE_RESOURCE_GROUP }}
          SIZE: ${{ inputs.size }}
          HAM4DB_NAME: ${{ vars.HAM4DB_NAME || 'ham4db' }}
          HAM4DB_ENTRA_CLIENT_ID: ${{ vars.HAM4DB_ENTRA_CLIENT_ID }}
          HAM4DB_SEEDS: ${{ vars.HAM4DB_SEEDS }}
          HAM4DB_ALLOWED_HOSTS: ${{ vars.HAM4DB_ALLOWED_HOSTS }}
          HAM4DB_RECOVER: ${{ vars.HAM4DB_RECOVER }}
          HAM4DB_ALERT_EMAILS: ${{ vars.HAM4DB_ALERT_EMAILS }}
          HAM4DB_ALERT_WEBHOOKS: ${{ secrets.HAM4DB_ALERT_WEBHOOKS }}
          HAM4DB_DATABASE_NETWORK: ${{ vars.HAM4DB_DATABASE_NETWORK }}
          HAM4DB_DATABASE_RANGES: ${{ vars.HAM4DB_DATABASE_RANGES }}
          HAM4DB_POSTGRESQL_SEEDS: ${{ vars.HAM4DB_POSTGRESQL_SEEDS }}
          HAM4DB_POSTGRESQL_PASSWORD: ${{ secrets.HAM4DB_POSTGRESQL_PASSWORD }}
          HAM4DB_TOPOLOGY_PASSWORD: ${{ secrets.HAM4DB_TOPOLOGY_PASSWORD }}
          HAM4DB_REPLICATION_PASSWORD: ${{ secrets.HAM4DB_REPLICATION_PASSWORD }}
        run: infra/deploy.sh --group "$GROUP" --size "$SIZE" --package artifacts/ham4db.zip
