#!/usr/bin/env bash
# Builds the package that runs on Azure: infra/package.sh <file.zip>
# HAM4DB_DURABLE_PROVIDER is storage (the default) or scheduler (untested).
# Exit 2: wrong usage. Exit 3: a tool is missing. Otherwise what dotnet says.
set -euo pipefail
[ $# -eq 1 ] && [[ $1 == *.zip ]] || { echo "usage: infra/package.sh <file.zip>" >&2; exit 2; }
case ${HAM4DB_DURABLE_PROVIDER:-storage} in
  storage) provider=-p:DurableTaskScheduler=false ;;
  scheduler) provider=-p:DurableTaskScheduler=true ;;
  *) echo "infra/package.sh: HAM4DB_DURABLE_PROVIDER must be storage or scheduler" >&2; exit 2 ;;
esac
for tool in dotnet npm zip; do
  command -v "$tool" >/dev/null || { echo "infra/package.sh needs '$tool', which is not in PATH" >&2; exit 3; }
done
package=$(realpath -m "$1")
cd "$(dirname "$0")/.."
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
functions/web/build.sh
# PathMap keeps the paths of this machine out of the package.
dotnet publish functions/azure -c Release "$provider" -p:PathMap="$(pwd -P)/=/_/" -o "$folder" -v quiet --disable-build-servers
mkdir -p "$(dirname "$package")"
rm -f "$package"
# The dot takes the hidden folder of the extensions with it.
(cd "$folder" && zip -qr "$package" .)
echo "$package"
