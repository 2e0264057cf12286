# Part of test.sh: runs one suite, and counts its tests.

# run SUITE: in a process of its own; what it counts goes to a file, what it says is said at once when it ends
run() {
  local passed=0 failed=0 skipped=0
  case $1 in
    analyzers) count analyzers 1 0 0 ;; # The build has run them.
    format) run_format ;;
    model) run_model ;;
    *) run_suite "$1" ;;
  esac >"$results/$1.out"
  record "$1" $passed $failed $skipped
  cat "$results/$1.out"
}

# record SUITE PASSED FAILED SKIPPED: also marks a suite that has passed, for --resume
record() {
  echo "$2 $3 $4" >"$results/$1.count"
  [ "$3" -gt 0 ] || { git describe --always --dirty 2>/dev/null || date; } >"$results/$1.passed"
}

# run_again SUITE: a few tests that failed get a second run with the machine to themselves. One that passes then is named as
# unsteady, which is a defect to fix.
run_again() {
  local suite=$1 few=3 p f s test tests again=()
  [ -f "$results/$suite.xml" ] && read -r p f s <"$results/$suite.count" && [ "$f" -gt 0 ] || return 0
  mapfile -t tests < <(grep -o '<test [^>]*result="Fail"[^>]*' "$results/$suite.xml" | sed -E 's/.* type="([^"]*)".* method="([^"]*)".*/\1.\2/' | sort -u)
  [ "$f" -le $few ] && [ ${#tests[@]} -gt 0 ] || return 0
  for test in "${tests[@]}"; do again+=(-method "$test"); done
  use_packaged_program
  timeout --foreground --kill-after=10 "$limit" "$(program "$suite")" -noColor -noLogo -parallelMode none "${again[@]}" -result-xml "$results/$suite.again.xml" >"$results/$suite.again.log" 2>&1 ||
    { echo "$suite failed again:"; show_failures "$results/$suite.again.log"; return 0; }
  [ "$(total passed "$results/$suite.again.xml")" -ge "$f" ] || return 0
  record "$suite" $((p + f)) 0 "$s"
  printf '%-10s unsteady, passed when run again: %s\n' "$suite" "${tests[*]}"
}

show_failures() { grep -A 25 -E '\[FAIL\]|\[ERROR\]|[Ee]xception' "$1" | head -n 150; }

use_packaged_program() { [ ! -f "$results/program/ham4db.dll" ] || export HAM4DB_PROGRAM=$PWD/$results/program/ham4db.dll; }

has_program() { ! among "$1" analyzers format model; }

program() { echo "tests/$1/bin/Release/net11.0/$(basename "tests/$1/"*.csproj .csproj)"; }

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
  if among "$suite" "${quick_in_part[@]}"; then
    [ $tier != quick ] || options+=(-trait Tier=Quick)
    [ $tier != rest ] || options+=(-trait- Tier=Quick)
  fi
  [ -z "$only" ] || options+=(-method "*$only*")
  # These start dozens of managers, most of which never recover anything.
  [[ ! $suite =~ ^(managers|faults|cli)$ ]] || local -x Ham4Db__PrecompileRecoveries=false
  use_packaged_program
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
