# shellcheck shell=bash
# Derives my.cnf settings from the container's CPUs and volume (docs/reference/memory.md). Needs memory.sh.

# Prints the container's CPU limit, rounded up, or the node's number of cores if there is no limit.
cpu_count() {
  local quota=max period=''
  { read -r quota period <"$CGROUP/cpu.max" ||
    { read -r quota <"$CGROUP/cpu/cpu.cfs_quota_us" && read -r period <"$CGROUP/cpu/cpu.cfs_period_us"; }; } 2>/dev/null
  case $quota in max | -1) nproc 2>/dev/null || echo 1 ;; *) echo $(((quota + period - 1) / period)) ;; esac
}

# redo_mib MEMORY_MIB: Prints the redo log capacity in MiB. The server allocates all of it at once, so it must
# fit on the volume beside the data.
redo_mib() {
  local claim=0 free taken mib=$(($1 / 4))
  { read -r claim _ <"$CONFIG/storage"; } 2>/dev/null
  free=$(stat -f -c '%a * %S >> 20' "$VOLUME" 2>/dev/null)
  taken=$(du -sm "$DATA/#innodb_redo" 2>/dev/null); taken=${taken%%[!0-9]*}
  mib=$(between 0 $((claim / 10 >> 20)) "$mib")
  mib=$(between 0 $((((${free:-0}) + ${taken:-0}) / 4)) "$mib")
  between 100 16384 "$mib"
}

# workers_option MEMORY_MIB: Prints the my.cnf line for the number of applier workers. There are more workers
# than cores, because they mostly wait for the disk, and simultaneous commits share one sync.
workers_option() {
  ! can_apply_in_parallel || echo "replica_parallel_workers = $(between 4 "$(between 4 32 $(($1 / 256)))" $((4 * $(cpu_count))))"
}

throughput_options() {
  local limit mib
  # With few cores, handing each commit to the log writer threads costs more than it saves.
  ! can_skip_log_writers || [ "$(cpu_count)" -ge 32 ] || echo 'innodb_log_writer_threads = OFF'
  limit=$(memory_limit); [ -n "$limit" ] || return 0
  mib=$((limit / 1048576))
  # Omit innodb_redo_log_capacity if it would override one of these settings in spec.config.
  [[ $(<"$CONFIG/my.cnf") =~ innodb_(log_file_size|log_files_in_group|dedicated_server) ]] ||
    echo "loose_innodb_redo_log_capacity = $(redo_mib "$mib")M"
  workers_option "$mib"
}
