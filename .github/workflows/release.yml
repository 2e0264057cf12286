# Builds and tests the packages of a tag, and attaches them and their signed apt repository to a draft release.
name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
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
      - name: Check that the tag matches the version
        run: grep -F "<Version>${GITHUB_REF_NAME#v}</Version>" Directory.Build.props
      - run: packaging/build.sh artifacts/packages linux-x64
      - run: HAM4DB_PACKAGES="$PWD/artifacts/packages" ./.ci/run
      - run: packaging/build.sh artifacts/packages linux-arm64
      - uses: actions/upload-artifact@v5
        with:
          name: packages
          path: artifacts/packages

  # A job of its own keeps the key away from the build's and the tests' dependencies.
  repository:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v5
        with:
          name: packages
          path: artifacts/packages
      - run: packaging/repository.sh artifacts/packages artifacts/apt
        env:
          HAM4DB_SIGNING_KEY: ${{ secrets.HAM4DB_SIGNING_KEY }}
          HAM4DB_SIGNING_PASSPHRASE: ${{ secrets.HAM4DB_SIGNING_PASSPHRASE }}
      - run: tar -cf "artifacts/ham4db-${GITHUB_REF_NAME#v}-apt.tar" -C artifacts apt
      - uses: actions/upload-artifact@v5
        with:
          name: repository
          path: artifacts/*-apt.tar

  release:
    needs: repository
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v5
        with:
          merge-multiple: true
          path: packages
      - env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" packages/* --repo "$GITHUB_REPOSITORY" --draft --verify-tag --generate-notes
