#!/usr/bin/env bash
# Checks the model of the failover protocol (docs/contributing/model.md). Needs spin and gcc.
#   run.sh                 runs every search in checks.txt; the last line is "N passed, N failed"
#   run.sh NAME=VALUE ...  runs one search with these switches and prints the counterexample, if there is one
set -uo pipefail
model=$(dirname "$(readlink -f "$0")")
work=$(mktemp -d) || exit 2
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 2
passed=0 failed=0

# The verifier stores whole states (no bitstate or hash compaction) and stops at MEMLIM megabytes.
build() {
  cp "$model"/*.pml . && spin -a failover.pml && gcc -O1 -w -DSAFETY -DNOREDUCE -DMEMLIM=2048 -o pan pan.c
}

# search NAME=VALUE ...: sets `found` to the invariant or goal that was hit, to "nothing", or to what went wrong
search() {
  local setting code
  rm -f pan.log ./*.trail
  for setting in "$@"; do
    [[ $setting =~ ^([a-z_]+)=[0-9]+$ ]] && grep -qE "^(SAFEGUARD|SETTING)\(${BASH_REMATCH[1]}[,)]" switches.pml ||
      { found="the unknown switch '$setting'"; return; }
  done
  env -i "$@" ./pan -n -m300000 -w22 >pan.log 2>&1
  code=$?
  found=$(grep -m 1 'assertion violated ' pan.log | grep -oE '(G[1249]|reach)_[a-z_]+')
  [ -z "$found" ] || return
  found="an incomplete search"
  if [ $code -eq 0 ] && grep -q 'errors: 0$' pan.log && ! grep -qE 'not completed|too small|out of memory|MEMLIM' pan.log; then
    found=nothing
  fi
}

states() { awk '/states, stored/ { print $1 }' pan.log 2>/dev/null; }

# explain NAME=VALUE ...: the steps of the counterexample, or else the verifier's own report
explain() {
  if [ -f failover.pml.trail ]; then
    env -i "$@" ./pan -r -S | grep -E '^(manager|server|the|a) ' | sed 's/^/    /'
  elif [ -f pan.log ] && [ "$found" != nothing ]; then
    cat pan.log
  fi
}

check_all() {
  local expected settings name
  while read -r expected settings; do
    # shellcheck disable=SC2086 # the settings are separate words
    search $settings
    if [ "$found" = "$expected" ]; then
      passed=$((passed + 1))
      printf 'ok   %-24s %8s states  %s\n' "$found" "$(states)" "$settings"
    else
      failed=$((failed + 1))
      echo "FAIL ${settings:-defaults}: expected $expected, found $found"
      # shellcheck disable=SC2086
      explain $settings
    fi
  done < <(grep -vE '^(#|$)' "$model/checks.txt")
  for name in $(sed -nE 's/^SAFEGUARD\(([a-z_]+)\).*/\1/p' switches.pml); do
    grep -qE "^G[1249]_[a-z_]+ +$name=0" "$model/checks.txt" && continue
    failed=$((failed + 1))
    echo "FAIL no check turns off the safeguard $name"
  done
  echo "$passed passed, $failed failed"
  [ $failed -eq 0 ]
}

build || { echo "FAIL the model does not compile"; echo "0 passed, 1 failed"; exit 1; }
if [ $# -eq 0 ]; then
  check_all
else
  search "$@"
  stored=$(states)
  echo "Found $found${stored:+ in $stored states}."
  explain "$@"
  [ "$found" = nothing ]
fi
