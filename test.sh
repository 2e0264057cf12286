#!/usr/bin/env bash
# Installs what the tests need, builds, and runs every suite or those that are named: ./test.sh [--all] [suite ...]
# --all adds the long matrices, which the default run leaves out.
# The last line is "N passed, N failed", with ", N skipped" behind it when something was; the exit code is 0 only if nothing failed.
set -uo pipefail
cd "$(dirname "$0")"
all=(format model core runtime storage scaleout managers mysql agent opengauss postgresql app cli endtoend durability faults simulation web infra packages production)
results=artifacts/tests
limit=2700 # seconds a suite may take
few=3      # so many failed tests of a suite are run again
# The fault lab's judge has limits in seconds, which no manager can keep while other suites take the processors.
alone=(faults)
# Any other suite starts when a lane is free, in this order: those that mostly wait beside those that compute, the short ones last.
# More lanes are slower: servers, managers and their watchers cost processor time for as long as they are up.
three_at_a_time=(endtoend managers infra simulation mysql storage agent postgresql scaleout runtime opengauss packages)
two_at_a_time=(durability web cli)
beside_production=(app model format core) # They only compute, and it mostly waits.
declare -A starts_after=(
  [opengauss]='endtoend'      # many database servers at once: beside each other they would not answer in time
  [web]='endtoend managers'   # the browser drops its requests when a network is made
  [packages]='endtoend infra' # its mount namespaces would keep alive a disk that endtoend unmounts; its build reuses what infra has compiled
)
declare -A job_of=()
passed=0 failed=0 skipped=0

main() {
  if [ "${1:-}" = --all ]; then
    export HAM4DB_ALL_TESTS=1
    limit=7200
    shift
  fi
  local suites=("$@") suite
  [ $# -gt 0 ] || suites=("${all[@]}")
  for suite in "${suites[@]}"; do
    [[ " ${all[*]} " == *" $suite "* ]] || { echo "There is no suite '$suite'; there are: ${all[*]}." >&2; exit 2; }
  done
  trap 'exit 130' INT TERM
  rm -rf "$results"
  mkdir -p "$results"
  if prepare_model && { [ "${suites[*]}" = model ] || { prepare && install_and_build; }; }; then
    for suite in "${alone[@]}"; do start "$suite" 1; done
    wait
    for suite in "${three_at_a_time[@]}"; do start "$suite" 3; done
    for suite in "${two_at_a_time[@]}"; do start "$suite" 2; done
    wait
    start production 1 # seven hosts, whose mount namespaces would keep other suites' disks alive
    for suite in "${beside_production[@]}"; do start "$suite" 2; done
    wait
    for suite in "${suites[@]}"; do run_again "$suite"; done
    for suite in "${suites[@]}"; do sum "$suite"; done
  fi
  [ $((passed + failed)) -gt 0 ] || failed=1
  [ $skipped -eq 0 ] && echo "$passed passed, $failed failed" || echo "$passed passed, $failed failed, $skipped skipped"
  [ $failed -eq 0 ]
}

# The model needs neither .NET nor a build. gencat stands for the C headers, which gcc only recommends.
prepare_model() { ! chosen model || need spin:spin gcc:gcc gencat:libc6-dev; }

# Database servers are no matter of this: the tests fetch and unpack them themselves.
prepare() {
  need npm:npm jq:jq || return 1
  command -v dotnet >/dev/null || { count prepare 0 1 0 "there is no 'dotnet' in PATH; the .NET 10 SDK is needed"; return 1; }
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
  # One compiler server for the build and the packages: started anew for each project it would spend half of its time warming up.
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

# The build needs none of these, and both wait for downloads.
install_and_build() {
  need ip:iproute2 setpriv:util-linux setsid:util-linux nsenter:util-linux nft:nftables faketime:faketime chromium-headless-shell:chromium-headless-shell sqlite3:sqlite3 rpmbuild:rpm mmdebstrap:mmdebstrap mkfs.ext4:e2fsprogs losetup:mount &
  local installing=$! built=0
  build || built=1
  wait $installing && return $built
}

build() {
  echo "Building ..."
  local solution page
  solution=$(solution)
  functions/web/build.sh >"$results/web-build.log" 2>&1 &
  page=$!
  dotnet restore "$solution" -p:Configuration=Release -v quiet -nodeReuse:false >"$results/build.log" 2>&1
  local restored=$?
  if ! wait $page; then
    tail -n 40 "$results/web-build.log"
    count build 0 1 0 "the web page was not built"
    return 1
  fi
  [ $restored -eq 0 ] && dotnet build "$solution" --no-restore -c Release -v quiet -nodeReuse:false -p:UseSharedCompilation=true >>"$results/build.log" 2>&1 && return
  grep -E 'error|warning' "$results/build.log" | sort -u | head -n 40
  count build 0 1 0 "it does not compile"
  return 1
}

# Styles are checked by the build, so format builds everything; other suites only what they refer to.
solution() {
  local whole=Ham4Db.Functions.sln suite projects=()
  ! chosen format || { echo "$whole"; return; }
  for suite in "${suites[@]}"; do [ "$suite" = model ] || projects+=("tests/$suite/"*.csproj); done
  jq -n --arg path "$PWD/$whole" '{solution: {$path, projects: $ARGS.positional}}' --args "${projects[@]}" >"$results/suites.slnf"
  echo "$results/suites.slnf"
}

chosen() { [[ " ${suites[*]} " == *" $1 "* ]]; }

# start SUITE LANES
start() {
  local earlier
  chosen "$1" || return 0
  for earlier in ${starts_after[$1]:-}; do
    [ -z "${job_of[$earlier]:-}" ] || wait "${job_of[$earlier]}" 2>/dev/null
  done
  while [ "$(jobs -rp | wc -l)" -ge "$2" ]; do wait -n; done
  run "$1" &
  job_of[$1]=$!
}

# Minutes of compiling, in the background and with the processor time that the lanes leave. The suite waits for the lock;
# where this fails, the suite builds them itself and says why.
build_packages() {
  { chosen packages || chosen production; } && [ ! -d "$HAM4DB_PACKAGES" ] || return 0
  local architecture=x64
  [ "$(uname -m)" != aarch64 ] || architecture=arm64
  {
    flock 8
    { nice -n 19 packaging/build.sh "$HAM4DB_PACKAGES.new" "linux-$architecture" 8>&- && mv "$HAM4DB_PACKAGES.new" "$HAM4DB_PACKAGES"; } >"$results/packages-build.log" 2>&1 &
  } 8>"$results/packages.lock"
}

# run SUITE: in a process of its own; what it counts goes to a file, what it says is said at once when it ends
run() {
  passed=0 failed=0 skipped=0
  case $1 in
    format) run_format ;;
    model) run_model ;;
    packages | production) flock "$results/packages.lock" true && run_suite "$1" ;;
    *) run_suite "$1" ;;
  esac >"$results/$1.out"
  echo "$passed $failed $skipped" >"$results/$1.count"
  cat "$results/$1.out"
  # After Ctrl-C nothing more is begun.
  [ "$1" != infra ] || [ ! -d /proc/$$ ] || build_packages
}

# run_again SUITE: Dozens of database servers on a busy machine do not always answer in time. A few tests that failed get a second run with the machine to themselves;
# one that passes then is said to be unsteady, by name, and is somebody's next work.
run_again() {
  local suite=$1 p f s test tests again=()
  [ -f "$results/$suite.xml" ] && read -r p f s <"$results/$suite.count" && [ "$f" -gt 0 ] || return 0
  mapfile -t tests < <(grep -o '<test [^>]*result="Fail"[^>]*' "$results/$suite.xml" | sed -E 's/.* type="([^"]*)".* method="([^"]*)".*/\1.\2/' | sort -u)
  [ "$f" -le $few ] && [ ${#tests[@]} -gt 0 ] || return 0
  for test in "${tests[@]}"; do again+=(-method "$test"); done
  timeout --foreground --kill-after=10 "$limit" "$(program "$suite")" -noColor -noLogo -parallelMode none "${again[@]}" -result-xml "$results/$suite.again.xml" >"$results/$suite.again.log" 2>&1 ||
    { echo "$suite failed again:"; show_failures "$results/$suite.again.log"; return 0; }
  [ "$(total passed "$results/$suite.again.xml")" -ge "$f" ] || return 0
  echo "$((p + f)) 0 $s" >"$results/$suite.count"
  printf '%-10s unsteady, passed when run again: %s\n' "$suite" "${tests[*]}"
}

show_failures() { grep -A 25 -E '\[FAIL\]|\[ERROR\]|[Ee]xception' "$1" | head -n 150; }

program() { echo "tests/$1/bin/Release/net10.0/$(basename "tests/$1/"*.csproj .csproj)"; }

# sum SUITE: a suite that left no count has failed
sum() {
  local p=0 f=1 s=0
  [ ! -f "$results/$1.count" ] || read -r p f s <"$results/$1.count"
  passed=$((passed + p)) failed=$((failed + f)) skipped=$((skipped + s))
}

# count SUITE PASSED FAILED SKIPPED [REMARK]
count() {
  passed=$((passed + $2)) failed=$((failed + $3)) skipped=$((skipped + $4))
  local line
  printf -v line '%-10s %4d passed, %d failed' "$1" "$2" "$3"
  [ "$4" -eq 0 ] || line+=", $4 skipped"
  echo "$line${5:+ ($5)}"
}

# The build checks styles and analyzers; CSharpier checks the layout.
run_format() {
  if { dotnet tool restore && dotnet csharpier check .; } >"$results/format.log" 2>&1; then
    count format 1 0 0
  else
    head -n 40 "$results/format.log"
    count format 0 1 0 "run: dotnet csharpier format ."
  fi
}

# Each search of the model checker counts as one test.
run_model() {
  local start=$SECONDS log=$results/model.log
  timeout --foreground --kill-after=10 "$limit" tests/model/run.sh >"$log" 2>&1 || grep -v '^ok ' "$log" | head -n 150
  if [[ $(tail -n 1 "$log") =~ ^([0-9]+)\ passed,\ ([0-9]+)\ failed$ ]]; then
    count model "${BASH_REMATCH[1]}" "${BASH_REMATCH[2]}" 0 "$((SECONDS - start)) s"
  else
    count model 0 1 0 "it ended without a result"
  fi
}

run_suite() {
  local suite=$1 code start=$SECONDS xml=$results/$1.xml log=$results/$1.log p=0 f=0 s=0 remark
  local options=() user system TIMEFORMAT='%0U %0S'
  [ "$suite" != opengauss ] || [ -n "${HAM4DB_OPENGAUSS:-}" ] || options=(-parallelMode collections -maxThreads 2)
  # These start dozens of managers, most of which never recover anything.
  [[ ! $suite =~ ^(managers|faults|cli)$ ]] || local -x Ham4Db__PrecompileRecoveries=false
  { time timeout --foreground --kill-after=10 "$limit" "$(program "$suite")" -noColor -noLogo "${options[@]}" -result-xml "$xml" >"$log" 2>&1; } 2>"$results/$suite.cpu"
  code=$?
  if [ -f "$xml" ]; then
    p=$(total passed "$xml") f=$(($(total failed "$xml") + $(total errors "$xml"))) s=$(total skipped "$xml")
  fi
  read -r user system < <(tail -n 1 "$results/$suite.cpu")
  remark="$((SECONDS - start)) s, $((user + system)) s of CPU"
  # A suite that cannot tell how it went has failed, whatever else it says.
  if [ $code -eq 124 ] || [ $code -eq 137 ]; then
    f=$((f + 1)) remark="stopped after $limit s"
  elif [ ! -f "$xml" ] || { [ $code -ne 0 ] && [ "$f" -eq 0 ]; }; then
    f=$((f + 1)) remark="it ended with code $code and without a result"
  elif [ $((p + f)) -eq 0 ]; then
    f=1 remark="it ran no test"
  fi
  [ "$f" -eq 0 ] || show_failures "$log"
  count "$suite" "$p" "$f" "$s" "$remark"
}

# total COUNTER XML: the sum over the assemblies of a result file
total() {
  grep -o '<assembly [^>]*' "$2" | grep -oE " $1=\"[0-9]+\"" | grep -oE '[0-9]+' | awk '{ n += $1 } END { print n + 0 }'
}

main "$@"
