# Part of test.sh: installs and builds what the chosen suites need.

prepare_and_build() {
  # The model needs neither .NET nor a build. gencat stands for the C headers, which gcc only recommends.
  ! chosen model || need spin:spin gcc:gcc gencat:libc6-dev || return 1
  [ "${suites[*]}" != model ] || return 0
  prepare || return 1
  [[ ! ${suites[*]} =~ ^(format|format\ model|model\ format)$ ]] || return 0
  # The build needs none of the programs, and both wait for downloads.
  install_programs &
  local installing=$! built=0
  build || built=1
  wait $installing && return $built
}

# Database servers are no matter of this: the tests fetch and unpack them themselves.
prepare() {
  need npm:npm jq:jq || return 1
  command -v dotnet >/dev/null || { count prepare 0 1 0 "there is no 'dotnet' in PATH; the .NET 11 SDK is needed"; return 1; }
  # The tests' own executables look for the runtime there.
  DOTNET_ROOT=$(dirname "$(readlink -f "$(command -v dotnet)")")
  export DOTNET_ROOT DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1
  # A suite does not run long enough to get back what it costs to watch for what is hot.
  export DOTNET_TieredPGO=0
  # Nor to compile a second time what is called a few dozen times. The number is hexadecimal.
  export DOTNET_TC_CallCountThreshold=800
  # Hundreds of short-lived processes spend most of their time in the JIT compiler, which W^X slows down.
  export DOTNET_EnableWriteXorExecute=0
  # A process that is killed would leave its debugger's sockets in /tmp.
  export DOTNET_EnableDiagnostics=0
  # Packages that are built only to be tested need not be small.
  [ -n "${HAM4DB_PACKAGES:-}" ] || export HAM4DB_PACKAGES=$PWD/$results/packages HAM4DB_GZIP_LEVEL=1
  # One compiler server for the build and the packages: started for each project it would spend half of its time warming up.
  # After --only it stays for the next edit, and exits when it has been idle for ten minutes.
  [ -z "$only" ] || return 0
  export SharedCompilationId=ham4db-test-$$
  trap '"$DOTNET_ROOT/sdk/$(dotnet --version)/Roslyn/bincore/VBCSCompiler" -shutdown "-pipename:$SharedCompilationId" >/dev/null' EXIT
}

# need PROGRAM:PACKAGE ...
need() {
  local missing=() one
  for one in "$@"; do command -v "${one%:*}" >/dev/null || missing+=("${one#*:}"); done
  [ ${#missing[@]} -gt 0 ] || return 0
  [ "$(id -u)" -eq 0 ] || { count prepare 0 1 0 "Debian packages are missing and only root can install them: ${missing[*]}"; return 1; }
  echo "Installing ${missing[*]} ..."
  { apt-get -q update && DEBIAN_FRONTEND=noninteractive apt-get -qy install --no-install-recommends "${missing[@]}"; } >"$results/prepare.log" 2>&1 ||
    { tail -n 20 "$results/prepare.log"; count prepare 0 1 0 "apt-get failed"; return 1; }
}

install_programs() {
  local programs=(ip:iproute2 setpriv:util-linux setsid:util-linux nsenter:util-linux nft:nftables faketime:faketime sqlite3:sqlite3 mkfs.ext4:e2fsprogs losetup:mount)
  [ $tier = quick ] || programs+=(chromium-headless-shell:chromium-headless-shell rpmbuild:rpm gcc:gcc mmdebstrap:mmdebstrap apt-ftparchive:apt-utils)
  need "${programs[@]}"
}

build() {
  echo "Building ..."
  local start=$SECONDS solution page restored
  # The analyzers take as long as the compiler. Without them, a later build with them compiles again.
  local options=(-p:RunAnalyzers=false)
  ! chosen analyzers || options=()
  # These suites start no agent, so it need not be compiled ahead of time.
  [[ ! ${suites[*]} =~ ^(app|runtime|simulation)$ ]] || options+=(-p:CompileAhead=false)
  solution=$(solution)
  functions/web/build.sh >"$results/web-build.log" 2>&1 &
  page=$!
  restore "$solution" >"$results/build.log" 2>&1
  restored=$?
  if ! wait $page; then
    tail -n 40 "$results/web-build.log"
    count build 0 1 0 "the web page was not built"
    return 1
  fi
  if [ $restored -eq 0 ] && dotnet build "$solution" --no-restore -c Release -v quiet -nodeReuse:false -p:UseSharedCompilation=true "${options[@]}" >>"$results/build.log" 2>&1; then
    echo "Built in $((SECONDS - start)) s."
    return
  fi
  grep -E 'error|warning' "$results/build.log" | sort -u | head -n 40
  count build 0 1 0 "it does not compile"
  return 1
}

# restore SOLUTION: a restore takes seconds even if nothing has changed, so --only leaves it out then
restore() {
  local stamp=tests/${suites[0]}/obj/restored
  [ -n "$only" ] || stamp=''
  [ ! -f "$stamp" ] || [ -n "$(find Directory.* engines functions tests tools -maxdepth 2 \( -name '*.csproj' -o -name '*.props' \) -newer "$stamp" -print -quit)" ] || return 0
  dotnet restore "$1" -p:Configuration=Release -v quiet -nodeReuse:false || return 1
  [ -z "$stamp" ] || touch "$stamp"
}

# The analyzers check everything. Other suites build only what they refer to.
solution() {
  local whole=Ham4Db.Functions.sln suite projects=()
  ! chosen analyzers || { echo "$whole"; return; }
  for suite in "${suites[@]}"; do ! has_program "$suite" || projects+=("tests/$suite/"*.csproj); done
  [ ${#projects[@]} -ne 1 ] || { echo "${projects[0]}"; return; }
  jq -n --arg path "$PWD/$whole" '{solution: {$path, projects: $ARGS.positional}}' --args "${projects[@]}" >"$results/suites.slnf"
  echo "$results/suites.slnf"
}

# Minutes of compiling. Where this fails, the suite that needs the packages builds them itself and says why.
# Suites that start hundreds of managers get the time back, because the packaged program is compiled ahead.
build_packages() {
  chosen packages || chosen production || { [ $tier = all ] && [ -z "$only" ] && { chosen managers || chosen faults; }; } || return 0
  local runtime=linux-x64
  [ "$(uname -m)" != aarch64 ] || runtime=linux-arm64
  {
    [ -d "$HAM4DB_PACKAGES" ] || { packaging/build.sh "$HAM4DB_PACKAGES.new" $runtime && mv "$HAM4DB_PACKAGES.new" "$HAM4DB_PACKAGES"; } || return
    mkdir "$results/program"
    tar --extract --strip-components=4 --directory "$results/program" --wildcards --file "$HAM4DB_PACKAGES"/ham4db-[0-9]*-$runtime.tar.gz '*/lib/ham4db/bin'
  } >"$results/packages-build.log" 2>&1
}
