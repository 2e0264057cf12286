#!/usr/bin/env bash
# Measures: ./bench.sh <name> [options]; without a name it says which there are.
set -euo pipefail
cd "$(dirname "$0")"
export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1
# The analyzers find nothing that CI has not, and the compiler ends before profiling itself pays.
build() { DOTNET_TieredPGO=0 dotnet build "$1" -c Release -v quiet --disable-build-servers -p:RunAnalyzers=false >&2; }
if [ "${1:-}" = faults ]; then
  build tests/faults
  exec dotnet tests/faults/bin/Release/net11.0/Ham4Db.Faults.Tests.dll lab "${@:2}"
fi
if [ "${1:-}" = hosts ]; then
  build tests/production
  exec dotnet tests/production/bin/Release/net11.0/Ham4Db.Production.Tests.dll "$@"
fi
if [ "${1:-}" = simulate ] || [ "${1:-}" = replay ]; then
  build tests/simulation
  exec dotnet tests/simulation/bin/Release/net11.0/Ham4Db.Simulator.Tests.dll "$@"
fi
[ "${1:-}" != web ] || functions/web/build.sh >&2
build tests/bench
exec dotnet tests/bench/bin/Release/net11.0/Ham4Db.Bench.dll "$@"
