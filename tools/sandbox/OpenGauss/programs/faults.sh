# What tests note of gs_ctl and do to it, the stand-in's or a real one. Needs top, folder, verb, role.
[ "$verb" = query ] || echo "$verb $role" >>"$folder/calls"
if [ "$verb" = failover ]; then
  while [ -f "$top/hold-failover" ]; do sleep 0.05; done
  if [ -f "$top/fail-first" ]; then
    [ -s "$top/fail-first" ] || echo "n${folder##*/}" >"$top/fail-first"
    [ "$(cat "$top/fail-first")" != "n${folder##*/}" ] || { echo ' failover timeout after 60 seconds. please manually check the cluster status.'; exit 1; }
  fi
fi
