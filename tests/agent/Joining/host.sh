# A database host without systemd, in mount and process namespaces of its own. The account "daemon" owns its server.
#   bash host.sh FOLDER DOTNET AGENT    runs FOLDER/script there; FOLDER is /run/test
set -e
folder=$1 dotnet=$2 program=$3

# The account must reach the programs, wherever they were built.
mkdir "$folder/run"
mount -t tmpfs -o mode=755 tmpfs "$folder/run"
cd "$folder/run"
mkdir -p test dotnet agent bin programs log systemd/system layers/{etc,root}/{upper,work}
cp "$folder"/files/* "${0%/*}/server.pl" test
mount --bind -o ro "${dotnet%/*}" dotnet
mount --bind -o ro "${program%/*}" agent
mount --rbind "$folder/run" /run
cd /
for top in etc root; do
  mount -t overlay -o "lowerdir=/$top,upperdir=/run/layers/$top/upper,workdir=/run/layers/$top/work" overlay "/$top"
done
mount -t tmpfs -o mode=755 tmpfs /var/lib
mount -t tmpfs tmpfs /tmp
mount --bind -o ro /proc/sys /proc/sys

chmod 700 /root
rm -rf /etc/mysql /etc/my.cnf* /etc/ham4db /etc/systemd/system/ham4db*
mkdir -p /etc/mysql/conf.d /etc/ham4db /etc/systemd/system /etc/only-root
echo '!includedir /etc/mysql/conf.d/' >/etc/mysql/my.cnf
grep -q ^ham4db-agent: /etc/group || echo ham4db-agent:x:64000: >>/etc/group
printf '[client]\npassword = password-of-root\n' >/root/.my.cnf
install -m 600 /dev/stdin /etc/only-root/secret <<<secret-of-root
install -d -o daemon -g daemon /run/mysqld /run/account
install -m 666 /dev/null /run/log/server
cp "$(command -v perl)" /run/programs/mysqld
cp "$(command -v sleep)" /run/programs/postgres
cp "$(command -v sleep)" /run/programs/gaussdb

# A join ends at the start of the agent, because none would listen.
install /dev/stdin /run/bin/systemctl <<'END'
#!/bin/sh
case $* in
  *start*\ ham4db-agent.service) echo 'The agent would start now.'; exit 1 ;;
  'restart mysql.service') exit 1 ;;
  'show -p MainPID,Type '*) printf 'MainPID=%s\nType=forking\n' "$(cat /run/log/pid)" ;;
  'show -p ExecStart '*db.service) echo 'ExecStart={ path=/usr/bin/mysqld_safe ; argv[]=/usr/bin/mysqld_safe }' ;;
esac
END
export PATH=/run/bin:/usr/sbin:/usr/bin:/sbin:/bin
account=(setpriv --reuid daemon --regid daemon --clear-groups)
socket=/run/mysqld/mysqld.sock
options=/etc/mysql/conf.d/zz-ham4db.cnf

# agent ARGUMENT...
agent() { timeout --signal KILL 60 /run/dotnet/dotnet "/run/agent/${program##*/}" "$@" 2>&1 || echo "exit code $?"; }

helper() { agent helper db1 mysql.service "$socket" "$options" </run/test/request; }

join() { agent join "$(</run/test/manager)" --token "$(</run/test/token)" --address db1 "$@"; }

# started NAME CGROUP: waits for the latest background process, and shows it in that control group.
started() {
  until [ "$(</proc/$!/comm)" = "$1" ]; do sleep 0.02; done
  echo $! >/run/log/pid
  echo "0::$2" >"/run/log/cgroup.$!"
  mount --bind "/run/log/cgroup.$!" /proc/$!/cgroup
}

listening() { until grep -q listening /run/log/server; do sleep 0.02; done; }

# program NAME [OUTPUT]: installs a program that only logs its arguments.
program() { printf '#!/bin/sh\necho %s "$@" >>/run/log/programs\necho %s\n' "$1" "${2:-}" | install /dev/stdin "/run/bin/$1"; }

# confined PROFILE: shows the server as confined by AppArmor.
confined() {
  mkdir -p /run/log/attr
  echo "$1 (enforce)" >/run/log/attr/current
  mount --bind /run/log/attr "/proc/$(</run/log/pid)/attr"
}

# mysql [CGROUP]
mysql() {
  "${account[@]}" env --chdir /run/account /run/programs/mysqld /run/test/server.pl "$socket" &
  started mysqld "${1:-/system.slice/mysql.service}"
  listening
}

# postmaster PROGRAM DATA-DIRECTORY [VARIABLE=VALUE]
postmaster() {
  "${account[@]}" mkdir -p "$2"
  "${account[@]}" env --chdir "$2" "${@:3}" "/run/programs/$1" infinity &
  started "$1" /system.slice/postgresql.service
  printf '%s\n\n1\n5432\n' $! >"$2/postmaster.pid"
}

. /run/test/script
