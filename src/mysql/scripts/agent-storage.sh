# shellcheck shell=bash disable=SC2034
# Measures the volume and has binary logs purged (agent-purge.sh) whenever mysqld begins a new one, and now and then. Publishes the usage.
# For other jobs: `newest_log` and `archive_wanted`, both numbers of binary logs.
MEASURE_EVERY=${MEASURE_EVERY:-30}  # seconds
USAGE_SETTLES=${USAGE_SETTLES:-300} # seconds for which usage must be lower until that is published
USAGE_STEP=5                        # percent
storage_pid='' next_measure=0 measured_with='' newest_log=0 archive_wanted=0

manage_storage() {
  local settings='' next_log
  reap storage_pid || return
  case $code in '') ;; 0) read_measurement ;; *) newest_log=0 archive_wanted=0 ;; esac
  # after a clone, the numbers of the logs begin again
  [ "$state" != DOWN ] || { newest_log=0 archive_wanted=0 next_measure=0; return; }
  { read -r settings <"$CONFIG/storage"; } 2>/dev/null
  [ -n "$settings" ] || return
  printf -v next_log '%s/binlog.%06d' "$DATA" $((newest_log + 1))
  [ "$SECONDS" -ge "$next_measure" ] || [ "$settings $archived_log" != "$measured_with" ] ||
    { [ "$newest_log" != 0 ] && [ -e "$next_log" ]; } || return
  ask 'SELECT @@global.max_binlog_size, @@global.innodb_max_undo_log_size;' || return
  next_measure=$((SECONDS + MEASURE_EVERY)) measured_with="$settings $archived_log"
  # shellcheck disable=SC2086
  tend_volume $settings $row >"$RUN/storage" & storage_pid=$!
}

tend_volume() { # takes the five words of the key `storage` (src/mysql/config.ts) and the two variables above. Prints for read_measurement
  local claim=$1 share volume free used is_shared log_sizes log_numbers log_bytes wanted=0 held='' own
  measure_volume || return
  share=$((volume * $2 / 100))
  purge_logs "$3"
  # Only whole files can go. The archiver reads a file from its start each time, hence the upper limit
  [ "$4" != auto ] || set_size max_binlog_size "$6" $((share / 8)) 1 128
  # by default, each of the two undo tablespaces keeps up to 1 GiB for good
  [ "$5" != auto ] || set_size innodb_max_undo_log_size "$7" $((volume / 10)) 64 1024
  used=$((volume - free))
  if [ -n "$is_shared" ]; then
    own=$(du -sk "$VOLUME" 2>/dev/null); own=${own%%[!0-9]*}
    used=$((${own:-0} * 1024 > used ? ${own:-0} * 1024 : used))
  fi
  echo "${log_numbers[${#log_numbers[@]} - 1]} $wanted $volume $((used * 100 / volume)) $((log_bytes * 100 / volume)) $held"
}

set_size() { # set_size VARIABLE NOW BYTES LEAST_MIB MOST_MIB
  local mib=$(($3 / MIB))
  mib=$((mib < $4 ? $4 : mib > $5 ? $5 : mib))
  # on a full volume the statement may wait for the log, with a lock that new connections need
  [ "$2" = $((mib * MIB)) ] || [ "$free" -lt $((16 * MIB)) ] || brief_sql -e "SET GLOBAL $1 = $((mib * MIB))" >&2
}

measure_volume() { # sets `volume`, `free` and `log_bytes`, and the arrays of the logs, oldest first. Not by SHOW BINARY LOGS: it hangs on a full volume
  local block blocks unused available size name
  read -r block blocks unused available < <(stat -f -c '%S %b %f %a' "$VOLUME") || return
  volume=$(((blocks - unused + available) * block)) free=$((available * block)) is_shared=''
  [ "$volume" -gt 0 ] || free=$claim # a file system that tells no size is not full
  # a directory in a larger file system, as with hostPath and NFS
  [ "$volume" -gt 0 ] && [ "$volume" -le $((claim + claim / 10)) ] || volume=$claim is_shared=yes
  log_sizes=() log_numbers=() log_bytes=0
  while read -r size name; do
    log_sizes+=("$size") log_numbers+=($((10#${name##*.}))) log_bytes=$((log_bytes + size))
  done < <(cd "$DATA" && mapfile -t names <binlog.index && stat -c '%s %n' "${names[@]}" 2>/dev/null)
  [ "$log_bytes" -gt 0 ]
}

# Each change wakes the function, and logs come and go all the time. So usage rises at once, in steps, and falls only when it stays lower.
declare -A usage=([volume]=0) usage_at=()
read_measurement() {
  local volume used logs held
  read -r newest_log archive_wanted volume used logs held <"$RUN/storage" || return
  # some file systems, such as ZFS, change their size a little all the time
  if [ $((volume * 100)) -gt $((${usage[volume]} * 105)) ] || [ $((volume * 100)) -lt $((${usage[volume]} * 95)) ]; then
    usage=([volume]=$volume [used]=0 [logs]=0 [held]='')
  fi
  follow_usage used "$used"
  follow_usage logs "$logs"
  if [ -z "${usage[held]}" ] || [ "$held" = "${usage[held]}" ] || has_settled held; then usage[held]=$held usage_at[held]=$SECONDS; fi
  publish storage "${usage[volume]} ${usage[used]} ${usage[logs]}" news
  publish binlog_held "${usage[held]}"
}
follow_usage() { # follow_usage NAME PERCENT
  local step=$(($2 > 100 ? 100 : $2 / USAGE_STEP * USAGE_STEP))
  [ $(($2 + USAGE_STEP)) -le "${usage[$1]}" ] || usage_at[$1]=$SECONDS
  if [ "$step" -gt "${usage[$1]}" ] || has_settled "$1"; then usage[$1]=$step usage_at[$1]=$SECONDS; fi
}
has_settled() { [ $((SECONDS - ${usage_at[$1]})) -gt "$USAGE_SETTLES" ]; }
