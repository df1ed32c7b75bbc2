# shellcheck shell=bash disable=SC2034
# Publishes `blocker`: why a write would not commit on this member, or `none` (src/mysql/blocker.ts has the words). It commits nothing to find out,
# because a transaction would move the GTIDs and wake the archiver. A look is five ticks.
LASTING_LOOKS=3    # a burst of connections, or the lock at the start of a dump, is over by then
STALLED_LOOKS=7    # 30 s without any commit: ample for the largest transaction that a group takes (150 MB)
DEAD_DISK_LOOKS=12 # a minute for one small write
FULL_MIB=4         # InnoDB extends a large table by so much at a time
blocker=none told_client=''
publish blocker none

check_writable() {
  [ "$state $role" = 'ONLINE PRIMARY' ] || [ "$state" = DOWN ] || obstacle=none stalled_looks=0
  if [ "$tick" = 0 ]; then
    look_at_disk
    [ "$state $role" != 'ONLINE PRIMARY' ] || look_at_primary
  fi
  local now=none
  if [ "$disk_blocker" != none ]; then now=$disk_blocker
  elif [ "$blocker" = DiskFull ] && [ "$stalled_looks" -gt 0 ]; then now=DiskFull # mysqld looks for room only once a minute
  elif [ "$obstacle" != none ] && [ "$obstacle_looks" -ge "$LASTING_LOOKS" ]; then now=$obstacle
  elif [ "$stalled_looks" -ge "$STALLED_LOOKS" ]; then now=CommitsStalled
  elif [ "$obstacle" != none ]; then now=$blocker # one cause gives way to another: no all-clear in between
  fi
  [ "$now" = "$blocker" ] || say "what blocks writes: $now"
  blocker=$now
  publish blocker "$blocker" news
  if [ -n "$connected" ] && [ "$told_client" != "$client_pid" ]; then # the operator may have looked while there was no session to tell it
    told_client=$client_pid
    [ "$blocker" = none ] || published_news=$((published_news + 1))
  fi
}

disk_blocker=none disk_pid='' disk_looks=0
look_at_disk() { # starts a probe in one look, and takes its result in the next
  if ! reap disk_pid; then
    [ $((++disk_looks)) -lt "$DEAD_DISK_LOOKS" ] || disk_blocker=DiskError
    return
  fi
  case $code in
    '') probe_disk >/dev/null 2>&1 & disk_pid=$! disk_looks=0 ;;
    0) disk_blocker=none ;;
    3) disk_blocker=DiskFull ;;
    4) disk_blocker=DiskError ;;
  esac
}
probe_disk() { # returns 3 when the volume is full, 4 when it fails
  local free least=$FULL_MIB
  case $(LC_ALL=C exec dd if=/dev/zero of="$VOLUME/.write-probe" bs=4096 count=1 conv=fsync 2>&1) in
    *'No space left'* | *'uota exceeded'*) return 3 ;;
    *'Input/output error'* | *'Read-only file system'* | *'Stale file handle'* | *'not connected'* | *'needs cleaning'*) return 4 ;;
  esac
  [ "$disk_blocker" != DiskFull ] || least=$((least * 2)) # no flapping at the limit
  free=$(stat -f -c '%b ? %a * %S >> 20 : 1024' "$VOLUME") || return 0 # some file systems tell no size
  [ $((free)) -ge "$least" ] || return 3
}

# Two columns: what keeps clients from writing, and while commits wait, a digest of what has committed. An election makes a primary read-only too.
# Only sessions of clients count: the server's own threads stay "waiting for handler commit" when they are idle
obstacle_query="SELECT CASE WHEN @@global.offline_mode THEN 'OfflineMode'
  WHEN SUM(NAME LIKE '%/THD_primary_election%' OR NAME LIKE '%/THD_group_action%') THEN 'none'
  WHEN $(is_fenced) AND NOT @@global.super_read_only THEN 'Unfenced'
  WHEN @@global.read_only AND NOT $(is_fenced) THEN 'PrimaryReadOnly'
  WHEN EXISTS (SELECT 1 FROM performance_schema.metadata_locks WHERE OBJECT_TYPE = 'GLOBAL' AND LOCK_TYPE = 'SHARED') THEN 'GlobalReadLock'
  WHEN SUM(NAME = 'thread/sql/one_connection') >= @@global.max_connections THEN 'TooManyConnections' ELSE 'none' END,
  IF(SUM(NAME = 'thread/sql/one_connection' AND PROCESSLIST_COMMAND IN ('Query', 'Execute') AND PROCESSLIST_TIME > 1
    AND PROCESSLIST_STATE IN ('waiting for handler commit', 'query end')), CRC32(@@GLOBAL.gtid_executed), '-') FROM performance_schema.threads;"
obstacle_query=${obstacle_query//$'\n'/ }
obstacle=none obstacle_looks=0 stalled_at=- stalled_looks=0
look_at_primary() {
  ask "$obstacle_query" && [[ $row =~ ^([A-Za-z]+)\ ([-0-9]+)$ ]] || return
  local found=${BASH_REMATCH[1]} committed=${BASH_REMATCH[2]}
  # somebody has lifted spec.readOnly by hand
  if [ "$found" = Unfenced ]; then found=none; publish unfenced yes news; else publish unfenced ''; fi
  [ "$found" = "$obstacle" ] || obstacle=$found obstacle_looks=0
  obstacle_looks=$((obstacle_looks + 1))
  [ "$committed" = "$stalled_at" ] || stalled_at=$committed stalled_looks=0
  [ "$committed" = - ] || stalled_looks=$((stalled_looks + 1))
  [ "$obstacle" != TooManyConnections ] || raise_max_connections
}

# reconfigure.sh needs a connection of its own, and may get none here
raise_max_connections() {
  local setting=$'\n''max_connections = ([0-9]{1,6})'$'\n' wanted
  [[ $(<"$CONFIG/my.cnf")$'\n' =~ $setting ]] || return
  wanted=${BASH_REMATCH[1]}
  [[ $(<"$RUN/shared.cnf")$'\n' != *"${BASH_REMATCH[0]}"* ]] || return # the spec has not changed: a limit that was set by hand stays
  ask "SET GLOBAL max_connections = GREATEST(@@global.max_connections, CAST($wanted AS UNSIGNED)); SELECT 1;"
}
