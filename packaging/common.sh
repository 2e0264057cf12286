# What build.sh and publish.sh share: their arguments, and how the sources are compiled. Sets folder and runtime, and goes to the root of the sources.
usage="usage: packaging/$(basename "$0") <folder> [linux-x64 | linux-arm64]"
[ $# -ge 1 ] && [ $# -le 2 ] && [ -n "$1" ] && [[ $1 != -* ]] || { echo "$usage" >&2; exit 2; }
runtime=${2:-linux-x64}
[[ $runtime == linux-x64 || $runtime == linux-arm64 ]] || { echo "'$runtime' is not one of linux-x64, linux-arm64"$'\n'"$usage" >&2; exit 2; }
folder=$(realpath -m "$1")
cd -P "$(dirname "$0")/.."
export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1

# need PROGRAM WHAT-HAS-IT
need() { command -v "$1" >/dev/null || { echo "packaging/$(basename "$0") needs $2, and there is no '$1' in PATH" >&2; exit 3; }; }
need dotnet 'the .NET 11 SDK'

# compile build|publish|pack PROJECT FORM [OPTION ...]: Packaged.props has the forms. Apart from other builds of this clone, which may run at the same time.
compile() {
  local servers=(--disable-build-servers)
  # A caller that names a compiler server also stops it.
  [ -z "${SharedCompilationId:-}" ] || servers=(-nodeReuse:false -p:UseSharedCompilation=true)
  mkdir -p .build
  flock --close .build/packaging.lock dotnet "$1" "$2" -c Release -v quiet "${servers[@]}" --artifacts-path "$PWD/.build/packaging" -p:Packaged="$3" "${@:4}" >&2
}

# add_demo FORM FOLDER: puts the demo beside the program, which loads it only for "ham4db demo" and runs without it
add_demo() {
  compile build tools/demo "$1" -r "$runtime"
  install -m 0644 -t "$2" ".build/packaging/bin/Ham4Db.Demo/release_$runtime"/Ham4Db.{Demo,Topologies}.dll
}
