# What the stand-in's programs share. The cluster is real PostgreSQL; the folder above this one holds its nodes, 1, 2, ...
# An agent asks each second: what the shell does by itself is not left to other programs.
here=${0%/*}
top=${here%/*}
pg=$top/bin
now=
log() {
  [ -n "$now" ] || now=$(date '+%F %T.%3N')
  printf '[%s][%s][][gs_ctl]: %s\n' "$now" $$ "$*"
}

# use FOLDER: sets name, host, port, cascade, id of that node
use() { folder=$1; . "$folder/node.env"; }

# value FOLDER KEY
value() {
  _value=
  while IFS='=' read -r _key _word; do [ "$_key" != "$2" ] || _value=$_word; done <"$1/node.env"
  echo "$_value"
}

# set_cascade FOLDER 0|1
set_cascade() { echo "cascade=$2" >>"$1/node.env"; }

# q FOLDER SQL...: each on its own, in one connection
q() {
  _at=$1 _port=$(value "$1" port)
  shift
  for _sql in "$@"; do
    set -- "$@" -c "$_sql"
    shift
  done
  PGCONNECT_TIMEOUT=3 "$pg/psql" -X -q -A -t -F '|' -h "$_at/s" -p "$_port" -U postgres -d postgres -v ON_ERROR_STOP=1 "$@"
}

# alive FOLDER: sets pid. One that is gone, or has ended and was not waited for, works in no folder.
alive() {
  pid=
  { read -r pid <"$1/data/postmaster.pid"; } 2>/dev/null
  [ -n "$pid" ] && [ "/proc/$pid/cwd" -ef "$1/data" ]
}

# receives FOLDER: it is up as a standby
receives() { [ -f "$1/data/standby.signal" ] && alive "$1"; }

# The writable node, of several the one on the highest timeline; nothing where there is none.
primary() {
  _found=
  for _f in "$top"/[0-9]*; do
    [ -f "$_f/data/standby.signal" ] || ! alive "$_f" || _found="$_found $_f"
  done
  case $_found in
    ' '*' '*) ;;
    *) echo "${_found# }"; return ;;
  esac
  for _f in $_found; do
    _t=$(q "$_f" "SELECT ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::int WHERE NOT pg_is_in_recovery()" 2>/dev/null)
    [ -n "$_t" ] && echo "$_t $_f"
  done | sort -n | tail -n 1 | cut -d' ' -f2-
}

# A standby that streams from the primary and is not FOLDER.
standby() {
  for _s in "$top"/[0-9]*; do
    [ "$_s" != "$1" ] && [ "$(value "$_s" cascade)" = 0 ] && receives "$_s" && { echo "$_s"; return; }
  done
}

# conninfo FOLDER SOURCE
conninfo() (
  . "$2/node.env"
  _source="host=$host port=$port user=$replication_user password=$replication_password"
  . "$1/node.env"
  echo "$_source application_name=$name connect_timeout=2"
)

# seek FOLDER: like openGauss, it tries every node that its connection lock allows, and takes the first primary that
# answers. A cascade standby takes the first standby. Nothing else ever points it anywhere.
seek() (
  _mode=polling_connection _only= _hosts= _ports= _wanted=primary _info=
  [ ! -f "$1/data/disable_conn_file" ] || read -r _mode _only <"$1/data/disable_conn_file"
  [ "$(value "$1" cascade)" = 0 ] || _wanted=standby
  # The servers' account may not list the folder.
  for _i in 1 2 3 4 5 6 7 8 9; do
    _n=$top/$_i
    [ -f "$_n/node.env" ] || continue
    . "$_n/node.env"
    [ ! "$_n" -ef "$1" ] && [ "$_wanted$cascade" != standby1 ] || continue
    [ "$_mode" = polling_connection ] || [ "$_only" = "$host $ha_port" ] || continue
    _hosts=$_hosts,$host _ports=$_ports,$port
  done
  . "$1/node.env"
  [ -z "$_hosts" ] || _info="host=${_hosts#,} port=${_ports#,} target_session_attrs=$_wanted user=$link_user password=$replication_password application_name=$name connect_timeout=2"
  # Appended, so that the file keeps its owner; the last one counts.
  echo "primary_conninfo = '$_info'" >>"$1/data/postgresql.auto.conf"
  ! alive "$1" || kill -HUP "$pid"
)

# key FILE: the repl_uuid that these settings ask for; nothing where they check none
key() {
  sed -E 's/^opengauss\.//' "$1" | awk -F"'" '/^repl_auth_mode/ { mode = $2 } /^repl_uuid/ { key = $2 } END { if (mode == "uuid") print key }'
}

# admits FOLDER KEY
admits() {
  _key=$(key "$1/translated.conf")
  [ -z "$_key" ] || [ "$_key" = "$2" ]
}

# shed FOLDER: a primary serves no cascade standby, so these look for another standby
shed() {
  q "$1" "SELECT pg_terminate_backend(pid) FROM pg_catalog.pg_stat_replication JOIN opengauss.nodes ON name = application_name WHERE cascade" >/dev/null
}
