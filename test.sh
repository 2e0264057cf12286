#!/usr/bin/env bash
# Installs what the tests need, builds, and runs them.
#   ./test.sh                         the quick tests: every suite without database servers, and two real failovers
#   ./test.sh --rest                  every other test that is not long; .ci/run runs the analyzers and both
#   ./test.sh SUITE ...               these suites, without their long tests
#   ./test.sh SUITE --only PATTERN    the tests whose "Class.Method" contains PATTERN; the compiler stays up for the next call
#   ./test.sh --all [SUITE ...]       every test, including the long ones
#   ./test.sh --all --resume          the same, except for the suites that have passed with --all
# The last line is "N passed, N failed", with ", N skipped" behind it when something was; the exit code is 0 only if nothing failed.
set -uo pipefail
cd "$(dirname "$0")" || exit 2
. tests/scripts/build.sh
. tests/scripts/suites.sh

all=(analyzers format model core runtime storage scaleout managers mysql election agent opengauss postgresql app cli endtoend durability faults simulation web infra packages production)
quick_whole=(app runtime core format)
quick_in_part=(simulation endtoend postgresql) # Only their tests with the trait Tier=Quick.
# Dozens of servers on a busy machine do not always respond in time. Only these suites may repeat a test.
with_servers=(storage scaleout managers mysql election agent opengauss postgresql cli endtoend durability faults web packages production)

# The fault lab's judge has limits in seconds, which no manager can keep while other suites take the processors.
alone=(faults)
# Any other suite starts when a lane is free, in this order: those that mostly wait beside those that compute, the short ones last.
# More lanes are slower: servers, managers and their watchers cost processor time for as long as they are up.
three_at_a_time=(endtoend mysql managers infra storage agent postgresql scaleout runtime opengauss packages)
two_at_a_time=(durability election web cli)
beside_production=(simulation app model format core) # They only compute, and it mostly waits.
declare -A starts_after=(
  [managers]='packaging'              # it starts the packaged manager
  [opengauss]='endtoend'              # many database servers at once: beside each other they would not answer in time
  [web]='packaging endtoend managers' # the browser drops its requests when a network is made
  [packages]='packaging endtoend'     # its mount namespaces would keep alive a disk that endtoend unmounts
)
declare -A job_of=()

tier=named # or quick, rest, all
only='' resumes=false suites=() earlier=()
results=artifacts/tests
limit=2700 # seconds a suite may take
passed=0 failed=0 skipped=0

main() {
  local suite
  read_arguments "$@"
  trap 'exit 130' INT TERM
  clear_results
  if [ ${#suites[@]} -eq 0 ] || prepare_and_build; then
    if [ $tier = quick ]; then run_quick; else run_in_lanes; fi
    for suite in "${suites[@]}" "${earlier[@]}"; do sum "$suite"; done
  fi
  [ $((passed + failed)) -gt 0 ] || failed=1
  [ $skipped -eq 0 ] && echo "$passed passed, $failed failed" || echo "$passed passed, $failed failed, $skipped skipped"
  [ $failed -eq 0 ]
}

read_arguments() {
  [ $# -gt 0 ] || tier=quick
  while [ $# -gt 0 ]; do
    case $1 in
      --all | --rest)
        [ $tier = named ] || refuse 'Use only one of --all and --rest.'
        tier=${1#--}
        ;;
      --resume) resumes=true ;;
      --only)
        only=${2:-}
        [ -n "$only" ] || refuse '--only needs a part of the name of a test.'
        shift
        ;;
      -h | --help) sed -n '2,/^set /s/^# \?//p' "$(basename "$0")"; exit ;;
      *)
        among "$1" "${all[@]}" || refuse "There is no suite or option '$1'. The suites are: ${all[*]}."
        suites+=("$1")
        ;;
    esac
    shift
  done
  ! $resumes || [ $tier = all ] || refuse '--resume needs --all.'
  if [ -n "$only" ]; then
    [ ${#suites[@]} -eq 1 ] && has_program "${suites[0]}" || refuse '--only needs the name of one suite of .NET tests.'
    ! $resumes || refuse 'Use only one of --only and --resume.'
  fi
  choose_suites
}

choose_suites() {
  local suite wanted=("${suites[@]}")
  [ ${#wanted[@]} -gt 0 ] || wanted=("${all[@]}")
  case $tier in
    quick) wanted=("${quick_in_part[@]}" "${quick_whole[@]}") ;;
    rest) results=artifacts/tests/rest ;;
    all)
      export HAM4DB_ALL_TESTS=1
      limit=43200 # The tests on hosts run one at a time, for five hours or more.
      # A part of a suite must not count as the suite.
      [ -n "$only" ] || results=artifacts/tests/all
      ;;
  esac
  suites=()
  for suite in "${wanted[@]}"; do
    if $resumes && [ -f "$results/$suite.passed" ]; then
      printf '%-10s passed earlier, at %s\n' "$suite" "$(cat "$results/$suite.passed")"
      earlier+=("$suite")
    elif [ $tier != rest ] || ! among "$suite" analyzers "${quick_whole[@]}"; then
      suites+=("$suite")
    fi
  done
}

clear_results() {
  local suite
  mkdir -p "$results"
  # The sources may have changed since the packages were built.
  rm -rf "$results"/{packages,packages.new,program}
  for suite in "${suites[@]}"; do rm -f "$results/$suite".*; done
}

# The real failovers have limits in seconds, so they run beside each other and nothing else.
run_quick() {
  local suite
  for suite in endtoend postgresql; do start "$suite" 2; done
  wait
  for suite in simulation "${quick_whole[@]}"; do start "$suite" 2; done
  wait
}

run_in_lanes() {
  local suite
  ! chosen analyzers || run analyzers
  build_packages &
  job_of[packaging]=$!
  for suite in "${three_at_a_time[@]}"; do start "$suite" 3; done
  for suite in "${two_at_a_time[@]}"; do start "$suite" 2; done
  for suite in "${alone[@]}"; do start "$suite" 1; done
  wait
  start production 1 # hosts, whose mount namespaces would keep other suites' disks alive
  for suite in "${beside_production[@]}"; do start "$suite" 2; done
  wait
  [ $tier != named ] || return 0
  for suite in "${suites[@]}"; do ! among "$suite" "${with_servers[@]}" || run_again "$suite"; done
}

# start SUITE LANES
start() {
  local before
  chosen "$1" || return 0
  for before in ${starts_after[$1]:-}; do
    [ -z "${job_of[$before]:-}" ] || wait "${job_of[$before]}" 2>/dev/null
  done
  while [ "$(jobs -rp | wc -l)" -ge "$2" ]; do wait -n; done
  run "$1" &
  job_of[$1]=$!
}

chosen() { among "$1" "${suites[@]}"; }

# among WORD WORDS ...
among() { [[ " ${*:2} " == *" $1 "* ]]; }

refuse() {
  echo "$1" >&2
  exit 2
}

main "$@"
