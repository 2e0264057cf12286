#!/usr/bin/env bash
# Debian hosts with their own systemd, network and disk, inside this machine. Run it as root.
#   hosts.sh DIRECTORY image ARCHIVE RELEASE PACKAGE...   builds what the hosts boot from
#   hosts.sh DIRECTORY newer ARCHIVE RELEASE PACKAGE...   puts what they need for an upgrade to RELEASE in /mnt/RELEASE
#   hosts.sh DIRECTORY add HOST NUMBER [UNIT]             boots a host at 10.0.0.NUMBER; of the servers, only UNIT runs
#   hosts.sh DIRECTORY clone HOST NEW NUMBER              copies the disk of a host that is off, for "on NEW"
#   hosts.sh DIRECTORY run HOST COMMANDS                  runs shell commands there; /mnt is DIRECTORY/share, and all share /srv
#   hosts.sh DIRECTORY client COMMANDS                    runs them on the hosts' network, outside any host
#   hosts.sh DIRECTORY beside PROGRAM ARGUMENT...         runs a program of this machine on that network
#   hosts.sh DIRECTORY within HOST PROGRAM ARGUMENT...    runs one with that host's addresses, firewall and names
#   hosts.sh DIRECTORY off HOST... | on HOST              a power failure, which loses unflushed data, and a boot
#   hosts.sh DIRECTORY again HOST                         waits until it has shut itself down, and boots it
#   hosts.sh DIRECTORY cut HOST | heal HOST               pulls its network cable, and puts it back
#   hosts.sh DIRECTORY remove                             ends and deletes every host; the image stays
set -euo pipefail
lab=$(realpath "$1")
image=$(realpath -m "$lab/image")
network=ham4db-hosts-$(cksum <<<"$lab" | cut -d' ' -f1)
groups=$(findmnt --noheadings --first-only --types cgroup2 --output TARGET)/$network
# The hosts share this machine's kernel, so they must not set its clock or load its modules.
confined=(setpriv --bounding-set -sys_time,-sys_module,-sys_rawio,-syslog,-mknod,-wake_alarm,-audit_control,-audit_read)
plain=(env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root LANG=C.UTF-8 DEBIAN_FRONTEND=noninteractive)

do_image() {
  local packages=systemd,systemd-sysv,dbus,iproute2,procps,nftables,passwd,openssl,libstdc++6,haproxy,keepalived,${*:3}
  apt-config dump Acquire >"$lab/apt.conf"
  unshare --mount mmdebstrap --quiet --variant=apt --include="${packages// /,}" --aptopt="$lab/apt.conf" \
    --aptopt='APT::Install-Recommends "false"' --dpkgopt=force-unsafe-io \
    --dpkgopt='path-exclude=/usr/share/man/*' --dpkgopt='path-exclude=/usr/share/locale/*' "$2" "$image" "$1"
  truncate --size 0 "$image/etc/machine-id" "$image/etc/resolv.conf"
  rm -f "$image"/etc/systemd/system/multi-user.target.wants/{apache2,etcd,haproxy,keepalived,mariadb,mediawiki-jobrunner,pgbouncer,postgresql}.service
  rm -f "$image"/etc/systemd/system/timers.target.wants/*
  # Each host initializes its own PostgreSQL, as an installation would.
  rm -rf "$image"/etc/postgresql/* "$image"/var/lib/postgresql/*
  for unit in console-getty.service sys-fs-fuse-connections.mount dev-hugepages.mount; do
    ln -sf /dev/null "$image/etc/systemd/system/$unit"
  done
  # Hosts share /usr, and get a copy of the rest.
  mv "$image/usr" "$image.usr"
  mkdir "$image/usr"
}

do_newer() {
  local folder=$lab/share/$2
  local options=(-qq -o "Dir::State::status=$image/var/lib/dpkg/status" -o "Dir::State::lists=$lab/lists"
    -o "Dir::Etc::sourcelist=$lab/newer.list" -o "Dir::Etc::sourceparts=$lab/cache"
    -o "Dir::Cache=$lab/cache" -o "Dir::Cache::archives=$folder" -o APT::Install-Recommends=false -o APT::Sandbox::User=root)
  mkdir -p "$folder/partial" "$lab/lists/partial" "$lab/cache"
  echo "deb $1 $2 main" >"$lab/newer.list"
  apt-get "${options[@]}" update
  apt-get "${options[@]}" install --download-only "${@:3}"
  (cd "$folder" && apt-ftparchive packages . >Packages)
}

do_add() {
  mkdir -p "$lab/hosts/$1/root" "$lab/share" "$lab/nfs"
  echo "$2" >"$lab/hosts/$1/number"
  mkfs.ext4 -q -E lazy_itable_init=1,lazy_journal_init=1 -d "$image" "$lab/hosts/$1/disk" 4G >/dev/null
  do_on "$1"
  [ "${3:-}" != postgresql ] || do_run "$1" 'pg_createcluster --locale C.UTF-8 $(ls /usr/lib/postgresql) main >/dev/null; systemctl daemon-reload'
  [ -z "${3:-}" ] || do_run "$1" "systemctl enable --quiet --now $3; sync -f /"
}

do_clone() {
  mkdir -p "$lab/hosts/$2/root"
  echo "$3" >"$lab/hosts/$2/number"
  cp --sparse=always "$lab/hosts/$1/disk" "$lab/hosts/$2/disk"
}

make_network() {
  [ ! -e "/run/netns/$network" ] || return 0
  ip netns add "$network"
  ip -n "$network" link add switch up type bridge
  ip -n "$network" address add 10.0.0.1/24 dev switch
}

do_on() {
  local number state
  number=$(<"$lab/hosts/$1/number")
  { flock 9 && make_network; } 9>"$lab/network.lock"
  mkdir -p "$groups/$1"
  setsid --fork "$0" "$lab" enter "$1" "$number" </dev/null >"$lab/hosts/$1/console" 2>&1
  for _ in $(seq 600); do
    state=$(do_run "$1" 'systemctl is-system-running' 2>/dev/null </dev/null) || true
    [[ $state != running && $state != degraded ]] || return 0
    sleep 0.3
  done
  cat "$lab/hosts/$1/console" >&2
  return 1
}

do_again() {
  until grep -q 'populated 0' "$groups/$1/cgroup.events"; do sleep 0.2; done
  do_off "$1"
  do_on "$1"
}

do_enter() {
  echo $$ >"$groups/$1/cgroup.procs"
  exec unshare --mount --net --pid --uts --ipc --cgroup --fork "$0" "$lab" init "$@"
}

# Process 1 of a host, until it becomes systemd. Only this mount namespace holds the disk.
do_init() {
  ip link add eth0 address "$(printf '02:00:00:00:00:%02x' "$2")" type veth peer name "$1" netns "$network"
  ip -n "$network" link set "$1" master switch up
  ip address add "10.0.0.$2/24" dev eth0
  ip link set eth0 up
  mount -o loop,noinit_itable "$lab/hosts/$1/disk" "$lab/hosts/$1/root"
  cd "$lab/hosts/$1/root"
  mkdir -p .usr/upper .usr/work
  mount -t overlay -o "lowerdir=$image.usr,upperdir=.usr/upper,workdir=.usr/work" overlay usr
  mount --bind -o ro "$lab/share" mnt
  mount --bind "$lab/nfs" srv
  echo "$1" >etc/hostname
  { echo '127.0.0.1 localhost'; cat etc/hosts.own 2>/dev/null || true; cat "$lab/names"; } >etc/hosts
  mount -t proc proc proc
  mount --bind -o ro proc/sys proc/sys
  # Unlike the others, these settings belong to the host's own network namespace.
  mount --bind proc/sys/net proc/sys/net
  mount -o remount,bind,rw proc/sys/net
  [ ! -e proc/sysrq-trigger ] || mount --bind -o ro /dev/null proc/sysrq-trigger
  mount -t sysfs -o ro sysfs sys
  mount -t cgroup2 cgroup2 sys/fs/cgroup
  mount -t tmpfs -o mode=755 tmpfs run
  mount -t tmpfs -o mode=755 tmpfs dev
  cp -a /dev/{null,zero,full,random,urandom,tty} dev/
  mkdir dev/pts dev/shm
  mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
  ln -s pts/ptmx dev/ptmx
  pivot_root . media
  hash -r
  umount --lazy /media
  mount --make-rshared /
  exec env -i container=test "${confined[@]}" /lib/systemd/systemd
}

first_process() { head -n 1 "$groups/$1/init.scope/cgroup.procs"; }

do_run() {
  local pid
  pid=$(first_process "$1")
  nsenter --target "$pid" --all --root --wdns=/root "${plain[@]}" "${confined[@]}" bash -ec "$2"
}

do_beside() {
  exec nsenter --net="/run/netns/$network" "$@"
}

do_within() {
  { echo "127.0.0.1 localhost $HOSTNAME"; cat "$lab/names"; } >"$lab/hosts/$1/names.$$"
  exec nsenter --net="/proc/$(first_process "$1")/ns/net" unshare --mount bash -ec \
    'mount --bind "$0" /etc/hosts; exec "$@"' "$lab/hosts/$1/names.$$" "${@:2}"
}

do_client() {
  exec nsenter --net="/run/netns/$network" unshare --mount --pid --kill-child bash -ec \
    'mount --bind -o ro "$0.usr" "$0/usr"; exec chroot "$0" "$@"' "$image" "${plain[@]}" bash -c "$1"
}

do_cut() { ip -n "$network" link set "$1" nomaster; }

do_heal() { ip -n "$network" link set "$1" master switch; }

# Every host falls silent before the first one is ended, so none sees another go.
do_off() {
  local host pid device
  for host; do
    [ ! -d "$groups/$host" ] || echo 1 >"$groups/$host/cgroup.freeze"
    do_cut "$host" 2>/dev/null || true
  done
  for host; do
    [ -d "$groups/$host" ] || continue
    pid=$(first_process "$host" 2>/dev/null) || true
    device=$(losetup --noheadings --output NAME --associated "$lab/hosts/$host/disk")
    [ -z "$pid" ] || [ -z "$device" ] || drop_unflushed "/proc/$pid/root" "$device"
    echo 1 >"$groups/$host/cgroup.kill"
    until grep -q 'populated 0' "$groups/$host/cgroup.events"; do sleep 0.1; done
    find "$groups/$host" -depth -type d -delete
    ip -n "$network" link delete "$host" 2>/dev/null || true
    while [ -n "$(losetup --associated "$lab/hosts/$host/disk")" ]; do sleep 0.1; done
  done
}

# EXT4_IOC_SHUTDOWN without a flush. The comparison of devices keeps it away from any disk but the host's.
drop_unflushed() {
  perl -e 'open my $root, "<", $ARGV[0] or die $!;
    (stat $root)[0] == (stat $ARGV[1])[6] or die "$ARGV[0] is not on $ARGV[1]";
    ioctl $root, 0x8004587D, my $noflush = pack "L", 2 or die $!' "$1" "$2"
}

do_remove() {
  # shellcheck disable=SC2046 # Host names are single words.
  [ ! -d "$lab/hosts" ] || do_off $(ls "$lab/hosts")
  rm -rf "$lab/hosts" "$lab/nfs"
  [ ! -d "$groups" ] || rmdir "$groups"
  [ ! -e "/run/netns/$network" ] || ip netns delete "$network"
}

"do_$2" "${@:3}"
