# shellcheck shell=bash
# Ends a Job's mysqld (job.sh) that hangs. A restore has no deadline, so nothing else would. The measure is
# the server's I/O and CPU time, because one transaction, such as an ALTER TABLE, can take hours.

# The seconds without progress after which the server is killed. src/backup/job/watch-for-stall.ts applies the
# same rule to the operator's program.
STALL_SECONDS=${STALL_SECONDS:-1800}
# A file that exists while the server has no work. The program beside serve.sh creates and removes it too.
MAY_IDLE=$RUN/may-idle
# A file that exists once the server has been killed for a lack of progress.
STALLED=$RUN/stalled
rm -f "$MAY_IDLE" "$STALLED"

# Kills the server once it has moved less than 1 MiB and used at most 4% of a core for STALL_SECONDS. That is
# more than the queries of a script cause. A server whose activity cannot be read is left alone.
watch_server() {
  local name count bytes stat cpu last_bytes=0 last_cpu=0 since=$SECONDS
  while pause $(((STALL_SECONDS + 29) / 30)) && is_running; do
    bytes='' stat=()
    {
      while read -r name count; do
        case $name in wchar: | read_bytes: | write_bytes:) bytes=$((${bytes:-0} + count)) ;; esac
      done <"/proc/$mysqld_pid/io"
      read -r -a stat <"/proc/$mysqld_pid/stat"
    } 2>/dev/null || bytes=''
    # The CPU time is in hundredths of a second.
    cpu=$((${stat[13]:-0} + ${stat[14]:-0}))
    if [ -e "$MAY_IDLE" ] || [ -z "$bytes" ] || ((bytes - last_bytes >= 1048576 || cpu - last_cpu > STALL_SECONDS * 4)); then
      last_bytes=${bytes:-0} last_cpu=$cpu since=$SECONDS
    elif ((SECONDS - since >= STALL_SECONDS)); then
      say "mysqld has made no progress for $STALL_SECONDS s: killing it"
      : >"$STALLED"
      kill -KILL "$mysqld_pid"
      return
    fi
  done
}
