# Runs the long test matrices, and the simulator and the fault lab with new seeds.
name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    # The suites need Debian 12, and root with the right to create namespaces and mounts.
    container:
      image: node:26-bookworm
      options: --privileged --init --shm-size=2g
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The upgrade test builds the released commit.
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - run: .github/prepare.sh
      - run: ./test.sh --all
      - uses: actions/upload-artifact@v5
        if: always()
        with:
          name: tests
          path: artifacts/tests

  simulation:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - run: ./bench.sh simulate --seed "$((GITHUB_RUN_NUMBER * 100000))" --rounds 100000

  lab:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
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
      - run: ./bench.sh faults --seed "$((GITHUB_RUN_NUMBER * 100))" --rounds 100 --parallel 3
      - run: ./bench.sh faults --draw handovers --seed "$((GITHUB_RUN_NUMBER * 100))" --rounds 20 --parallel 3
      - run: ./bench.sh faults --draw agents --seed "$((GITHUB_RUN_NUMBER * 100))" --rounds 20 --parallel 3
      - uses: actions/upload-artifact@v5
        if: always()
        with:
          name: faults
          path: artifacts/faults
