# shellcheck shell=bash
# Ends a Job's mysqld (job.sh) that hangs. A restore has no deadline, so nothing else would. The measure is
# the server's I/O and CPU time, because one transaction, such as an ALTER TABLE, can take hours.

# The seconds without progress after which the server is killed. src/backup/job/watch-for-stall.ts applies a
# similar rule to the operator's program.
STALL_SECONDS=${STALL_SECONDS:-1800}
# A file that exists while the server has no work. The program beside serve.sh creates and removes it too.
MAY_IDLE=$RUN/may-idle
# A file that exists once the server has been killed for a lack of progress.
STALLED=$RUN/stalled
rm -f "$MAY_IDLE" "$STALLED"

# Adds the hundredths of a second that the server has computed since the last call to `cpu`. A thread counts
# only by as much as its user time exceeds its system time. This leaves out the applier's coordinator, which
# calls sched_yield in a loop while all its workers are blocked. `counted` has each thread's last difference.
add_computing_time() {
  local file stat excess
  for file in "/proc/$mysqld_pid"/task/*/stat; do
    read -r -a stat 2>/dev/null <"$file" || continue
    excess=$((stat[13] - stat[14] - ${counted[stat[0]]:-0}))
    counted[stat[0]]=$((stat[13] - stat[14]))
    cpu=$((cpu + (excess > 0 ? excess : 0)))
  done
}
# Kills the server once it has moved less than 1 MiB and computed with at most 4% of a core for STALL_SECONDS.
# That is more than the queries of a script cause. A server whose activity cannot be read is left alone.
watch_server() {
  local name count bytes cpu=0 counted=() last_bytes=0 since=$SECONDS
  while pause $(((STALL_SECONDS + 29) / 30)) && is_running; do
    bytes=''
    while read -r name count; do
      case $name in wchar: | read_bytes: | write_bytes:) bytes=$((${bytes:-0} + count)) ;; esac
    done 2>/dev/null <"/proc/$mysqld_pid/io" || bytes=''
    add_computing_time
    if [ -e "$MAY_IDLE" ] || [ -z "$bytes" ] || ((bytes - last_bytes >= 1048576 || cpu > STALL_SECONDS * 4)); then
      last_bytes=${bytes:-0} cpu=0 since=$SECONDS
    elif ((SECONDS - since >= STALL_SECONDS)); then
      say "mysqld has made no progress for $STALL_SECONDS s: killing it"
      : >"$STALLED"
      kill -KILL "$mysqld_pid"
      return
    fi
  done
}
