# shellcheck shell=bash
# The container's memory. The kernel kills a mysqld that needs more than the limit, so the settings leave room for everything that grows with
# time and load. What was measured stands in docs/reference/memory.md. `loose_` names do not exist in every version.

memory_limit() { # bytes, with the agent's share of spec.resources: the room that the settings leave covers it. Prints nothing without a limit
  local limit=''
  [ ! -r "$CGROUP/memory.max" ] || limit=$(<"$CGROUP/memory.max")
  [ ! -r "$CGROUP/memory/memory.limit_in_bytes" ] || limit=$(<"$CGROUP/memory/memory.limit_in_bytes")
  case $limit in ''|max) ;; *) [ ${#limit} -gt 15 ] || echo $((limit + ${MYSQL_AGENT_MEMORY:-0})) ;; esac
}
memory_kills() { # how many processes the kernel has killed in this container, because they needed more
  local file name count
  for file in "$CGROUP/memory.events" "$CGROUP/memory/memory.oom_control"; do
    [ -r "$file" ] || continue
    while read -r name count; do [ "$name" != oom_kill ] || { echo "$count"; return; }; done <"$file"
  done
  echo 0
}
between() { # between LEAST MOST VALUE
  if [ "$3" -lt "$1" ]; then echo "$1"; elif [ "$3" -gt "$2" ]; then echo "$2"; else echo "$3"; fi
}
configured() { # configured PATTERN: whether spec.config has such a line. In a restarted container, the one that the pod has kept (options.sh)
  local file=$RUN/shared.cnf
  [ -e "$file" ] || file=$CONFIG/my.cnf
  [[ $(<"$file") =~ '# spec'.*$'\n'(loose_)?$1 ]]
}
server_mib() { # server_mib LIMIT_MIB CONNECTIONS: for the server itself. From 2 to 4 GiB that is tight, and only for the settings that were measured
  local tight=$(($1 < 2048 ? 750 : $1 / 16 + 694)) ample=$(($1 < 2048 ? 750 : 950))
  if ! can_limit_sessions || configured '[a-z_]*(buffer_size|cache|max_ram|table_size|allowed_packet|size_limit|workers|performance_schema)'; then
    tight=$ample
  elif configured 'max_connections = ([1-9][0-9]{0,5})' && [ "${BASH_REMATCH[2]}" -gt "$2" ]; then
    tight=$((tight + (BASH_REMATCH[2] - $2) * 3 / 2))
  fi
  between 0 "$ample" "$tight"
}
memory_options() { # lines for my.cnf; none without a limit. Needs versions.sh
  local limit mib cache connections others pool name transaction
  limit=$(memory_limit); [ -n "$limit" ] || return 0
  mib=$((limit / 1048576))
  # Group Replication keeps all messages until they fill this cache. Its default is 1 GiB.
  # It takes up to three times its size: twice with small messages, whose room glibc cannot reuse for large ones
  cache=$(between 128 1024 $((mib / 16)))
  connections=$(between 40 10000 $((mib / 12 - 24)))
  # A commit takes up to nine times the size of its transaction. The most is MySQL's default
  transaction=$(between 16 144 $((mib / 64)))
  # MiB that are not for InnoDB's pool: when the cache is full, and every connection writes. server_mib covers the least cache and transaction
  others=$((connections * 3 / 2 + (cache - 128) * 3 + (transaction - 16) * 7 + $(server_mib "$mib" "$connections")))
  pool=$(between 64 $((mib * 2 / 3)) $(((mib * 92 / 100 - others) * 93 / 100)))
  # The pool consists of 64 chunks, however many instances it has. With the default size of a chunk, InnoDB rounds it up by as much as 1 GiB
  echo "innodb_buffer_pool_chunk_size = $((pool / 64))M"
  echo "innodb_buffer_pool_size = $((pool / 64 * 64))M"
  # Small fragments are freed one by one, and reuse the memory of other messages.
  # Without preemptive collection, certification keeps 100 bytes for each row written in the last minutes (src/mysql/group/certification.ts)
  printf 'loose_group_replication_%s = %s\n' message_cache_size "${cache}M" transaction_size_limit "${transaction}M" \
    communication_max_message_size 512K preemptive_garbage_collection ON
  echo "loose_replica_pending_jobs_size_max = $(between 16 128 $((mib / 64)))M"
  echo "loose_binlog_transaction_dependency_history_size = $(between 25000 1000000 $((mib * 128)))"
  echo "loose_temptable_max_ram = $((mib / 32))M" # for the temporary tables of all connections together
  echo "max_connections = $connections"
  # At 1 GiB, just enough for a statement of max_allowed_packet, which counts three times. It would not fit a user's own sizes.
  # There is none for all connections together: it counts root's memory too, and ends whichever other session allocates next
  configured '(innodb_buffer_pool_size|max_allowed_packet|temptable_max_ram) ' ||
    echo "loose_connection_memory_limit = $(between $((mib / 8)) $((mib / 5)) 256)M"
  # The first is freed by another thread, so all that a session has ever committed would count against its limit. The second is a mapped file
  for name in group_rpl/Gcs_message_data::m_buffer temptable/physical_disk; do echo "performance_schema_instrument = 'memory/$name=OFF'"; done
  [ "$mib" -lt 4096 ] || return 0
  echo 'key_buffer_size = 1M'
  # performance_schema still sees every thread and lock, which the agent and the operator rely on. It remembers less of the past
  echo 'performance_schema_hosts_size = 20'
  for name in stages statements transactions waits; do echo "performance_schema_events_${name}_history_long_size = $((mib < 2048 ? 0 : 100))"; done
  if [ "$mib" -ge 2048 ]; then
    echo 'innodb_buffer_pool_instances = 2' # the default follows the node's cores, and one that does not divide the chunks enlarges the pool
    echo 'innodb_log_buffer_size = 16M'
    echo 'loose_performance_schema_error_size = 300' # from error 1000 on: the agent counts 1290
    return
  fi
  echo 'innodb_log_buffer_size = 8M'
  echo 'table_open_cache = 400'
  echo 'table_definition_cache = 400'
  echo 'performance_schema_max_table_handles = 400'
  echo 'performance_schema_digests_size = 1000'
  echo 'loose_performance_schema_error_size = 0'
  for name in accounts users; do echo "performance_schema_${name}_size = 20"; done
}
tune_allocator() { # By default glibc keeps freed blocks of up to 32 MiB, in eight arenas for each core of the node. Some builds have tcmalloc
  local limit; limit=$(memory_limit)
  [ -z "$limit" ] || export MALLOC_ARENA_MAX=${MALLOC_ARENA_MAX:-$((limit >> 29))} MALLOC_{MMAP,TRIM}_THRESHOLD_=2097152 TCMALLOC_AGGRESSIVE_DECOMMIT=1
}
private_memory_options() { # for a server without clients (job.sh)
  local limit; limit=$(memory_limit)
  # Replaying a log is six times as slow with 32 MiB as with 128. The other half is for the server itself, and for 10,000 tables
  echo "innodb_buffer_pool_size = $(between 32 65536 $((${limit:-1073741824} / 2097152 - 128)))M"
  printf '%s\n' 'table_open_cache = 400' 'table_definition_cache = 400' 'max_connections = 10'
}
