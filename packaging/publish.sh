#!/usr/bin/env bash
# Builds Ham4Db as one file that needs no .NET, and what is installed beside it. packaging/publish.sh <folder> [runtime identifier]
# Exit 2: wrong usage. Exit 3: a tool is missing.
set -euo pipefail
. "$(dirname "$0")/common.sh"
if command -v npm >/dev/null; then
  functions/web/build.sh >&2
else
  echo "There is no npm in PATH: built without the web page." >&2
fi
compile publish functions/cli file -r "$runtime" -o "$folder"
add_demo file "$folder"
cp packaging/ham4db.service packaging/backup.sh ham4db.conf.sample.json LICENSE "$folder"
echo "$folder/ham4db"
