units=/etc/systemd/system

configure() {
  give agent.json 0640 ham4db-agent
  # openGauss hosts that were set up by hand rely on the agent running as omm. Any other drop-in overrides this one.
  if getent passwd omm >/dev/null && [ ! -e "$units/ham4db-agent.service.d/00-opengauss.conf" ]; then
    install -d "$units/ham4db-agent.service.d"
    printf '[Service]\nUser=omm\nGroup=omm\n' >"$units/ham4db-agent.service.d/00-opengauss.conf"
  fi
}

# /etc/ham4db/host stays, because the server does not start without the certificate there.
unconfigure() {
  [ ! -e "$units/ham4db-agent-helper.socket" ] || systemd disable --now ham4db-agent-helper.socket
  for guard in boot start stop; do
    [ ! -e "$units/ham4db-agent-$guard.service" ] || systemd disable --now "ham4db-agent-$guard.service"
    rm -f "$units/ham4db-agent-$guard.service"
  done
  rm -f /etc/ham4db/agent.json /etc/ham4db/agent.env /etc/ham4db/host/settings.json "$units"/ham4db-agent-helper*
  rm -f "$units/ham4db-agent.service.d/00-opengauss.conf" "$units/ham4db-agent.service.d/zz-joined.conf"
  rm -f /etc/sysctl.d/60-ham4db.conf
  rmdir "$units/ham4db-agent.service.d" 2>/dev/null || true
}
