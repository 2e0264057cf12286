# What a package does on a machine, the same for .deb and .rpm. Each may run twice, and none touches a database.
systemd() { [ ! -d /run/systemd/system ] || systemctl "$@" || true; }

# invoke ACTION: on Debian, policy-rc.d can forbid a package to restart or stop a service.
invoke() {
  if [ -d /run/systemd/system ] && command -v deb-systemd-invoke >/dev/null; then
    deb-systemd-invoke "$1" "$name.service" || true
  else
    systemd "$1" "$name.service"
  fi
}

# give FILE MODE GROUP: a sample becomes the configuration where there is none. One that is there is its owner's: no upgrade changes it, or asks about it.
give() {
  [ -d /etc/ham4db ] || install -d -m 0755 /etc/ham4db
  [ -e "/etc/ham4db/$1" ] || [ -L "/etc/ham4db/$1" ] || install -m "$2" -g "$3" "/usr/share/$name/$1" "/etc/ham4db/$1"
}

# .NET does not start on an older processor, and the default model of some hypervisors is one. The installed version still works.
installing() {
  grep -qsw sse2 /proc/cpuinfo || return 0
  for feature in cx16 popcnt ssse3 sse4_1 sse4_2; do
    grep -qw $feature /proc/cpuinfo && continue
    echo "$name needs an x86-64-v2 processor, and this one lacks $feature. Give a virtual machine a newer CPU model." >&2
    exit 1
  done
}

# What did not run is not started: it has to be configured first.
installed() {
  getent group "$name" >/dev/null || groupadd --system "$name"
  configure
  systemd daemon-reload
  invoke try-restart
}

removing() {
  systemd disable "$name.service"
  invoke stop
}

removed() { systemd daemon-reload; }

purged() {
  unconfigure
  rm -rf "/var/lib/${name:?}" "/var/cache/$name" || true
  rmdir /etc/ham4db 2>/dev/null || true
  groupdel "$name" 2>/dev/null || true
}
