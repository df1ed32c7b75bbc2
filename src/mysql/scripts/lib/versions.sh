# shellcheck shell=bash
# Everything that differs between versions of the server, in one place. Each function is named after what it gives, so that no other script
# needs to know a version number. The operator has its own list in src/mysql/dialects; a test compares the two.
# Images of MySQL 5.7 have bash 4.2: no `local -n`, no `${x@Q}`, and under `set -u` no `${a[@]}` of an empty array.

# MYSQLD_VERSION holds digits and dots only. The first script of a container asks, and those that it starts inherit it.
if [ -z "${MYSQLD_VERSION:-}" ]; then
  MYSQLD_VERSION=$("$MYSQLD" --no-defaults --version 2>/dev/null) || { say "$MYSQLD does not run: is this an image of MySQL?"; exit 1; }
  MYSQLD_VERSION=${MYSQLD_VERSION#*Ver }
  export MYSQLD_VERSION=${MYSQLD_VERSION%%[ -]*}
fi

at_least() { # at_least 8.0.27: is the server of that version or a newer one?
  local have=$MYSQLD_VERSION.0.0. want=$1.
  while [ -n "$want" ]; do
    [ "${have%%.*}" = "${want%%.*}" ] || { [ "${have%%.*}" -gt "${want%%.*}" ]; return; }
    have=${have#*.} want=${want#*.}
  done
}

# --- abilities
can_apply_in_parallel() { at_least 8.0.27; } # by default, and in commit order
can_skip_log_writers() { at_least 8.4.0; } # the switch is older, but only tested from here on
can_limit_sessions() { at_least 8.0.28; } # in their memory
can_clone() { at_least 8.0.17; }
has_admin_interface() { at_least 8.0.27; } # it is older, but only tested from here on
uses_xcom() { ! at_least 8.0.27; }  # on a port of its own. Later servers use the communication stack MYSQL, on the port of SQL

# --- my.cnf
group_port() { if uses_xcom; then echo "$XCOM_PORT"; else echo "$PORT"; fi; }
version_options() { # the lines that only some versions know or need
  if can_clone; then echo 'plugin_load_add = mysql_clone.so'; fi
  if ! uses_xcom; then echo 'loose_group_replication_communication_stack = MYSQL'; fi
  # older Group Replication cannot read checksums
  if ! at_least 8.0.21; then echo 'binlog_checksum = NONE'; fi
  # The defaults of 8.0. Group Replication needs the first four. The agent needs the last one: without it, metadata_locks is empty, and no
  # backup can be seen
  if ! at_least 8.0.0; then
    lines 'master_info_repository = TABLE' 'relay_log_info_repository = TABLE' \
      'transaction_write_set_extraction = XXHASH64' 'log_slave_updates = ON' \
      "performance_schema_instrument = 'wait/lock/metadata/sql/mdl=ON'"
  fi
  # XCom lets in only the addresses of a list, by default private ones. A pod may have any address. IPv6 came with 8.0.14. Later servers need
  # the list too: a group that older ones started speaks XCom
  local list=white ipv6=''
  ! at_least 8.0.14 || ipv6=,::/0
  ! at_least 8.0.22 || list=allow
  echo "loose_group_replication_ip_${list}list = 0.0.0.0/0$ipv6"
}

# --- data of another version (MySQL manual, Upgrade Paths and Downgrade Paths). src/mysql/upgrade.ts judges images by the same rules
holds_57_data() { [ -e "$DATA/mysql/user.frm" ]; } # until a server of 8.0 has upgraded it
data_version() { # the server that wrote the data directory. mysqld looks there too: a number in the header of mysql.ibd
  ! holds_57_data || { echo 5.7.0; return; }
  local LC_ALL=C byte number=0
  if [ -e "$DATA/mysql.ibd" ]; then
    for _ in {1..12}; do # the last four of these bytes
      byte=''; IFS= read -r -d '' -n 1 byte || :; printf -v byte %d "'$byte"
      number=$(((number << 8 | byte & 255) & 0xffffffff))
    done <"$DATA/mysql.ibd"
  fi
  # Without the number, mysqld is to judge. A clone may have been cut short in the moment when it put its files in place: mysqld goes on with that
  [ "$number" != 0 ] || { echo "$MYSQLD_VERSION"; return; }
  echo "$((number / 10000)).$((number / 100 % 100)).$((number % 100))"
}
steps_from() { # steps_from 5.7.44: the series, one a line, that data of that version must go through before this server may open it
  local series
  for series in 5.7 8.0 8.4 9.7; do # no upgrade may leave out one of these
    if at_least "$series" && [ "${MYSQLD_VERSION%.*}" != "$series" ] && ! MYSQLD_VERSION=$1 at_least "$series"; then echo "$series"; fi
  done
}
can_open() { # can_open 8.4.3: data of that version, when there are no steps between. A newer patch release may have written it, since 8.0.35
  at_least "$1" || { [ "${MYSQLD_VERSION%.*}" = "${1%.*}" ] && at_least 8.0.35; }
}

# --- init_file
compound_statement() { # compound_statement TEXT. Older servers know no DELIMITER there, and split only at the end of a line
  if at_least 8.0.18; then lines 'DELIMITER $$' "$1 \$\$" 'DELIMITER ;'; else echo "${1//$'\n'/ };"; fi
}

# --- accounts
identified_by() { # identified_by PASSWORD (a literal). An account of 5.7 keeps its old plugin through 8.0, and 8.4 does not load that any more
  if at_least 8.4.0; then echo "IDENTIFIED WITH caching_sha2_password BY $1"; else echo "IDENTIFIED BY $1"; fi
}
account_rules() { # The Secret says when a password changes: it never expires, and each start may set the same one again
  if at_least 8.0.0; then echo 'PASSWORD EXPIRE NEVER PASSWORD HISTORY 0 PASSWORD REUSE INTERVAL 0 DAY'
  else echo 'PASSWORD EXPIRE NEVER'; fi
}
# One a line: for recovery by binary log, by clone, and for the communication stack MYSQL. At a privilege that it does not know, the server
# stops reading its init_file, and has no accounts (measured on 8.0.15)
replication_privileges() {
  echo 'REPLICATION SLAVE'
  if at_least 8.0.0; then lines CONNECTION_ADMIN BACKUP_ADMIN; fi
  if can_clone; then echo CLONE_ADMIN; fi
  if ! uses_xcom; then echo GROUP_REPLICATION_STREAM; fi
  ! has_admin_interface || echo SERVICE_CONNECTION_ADMIN
}
replica_word() { if at_least 8.0.22; then echo REPLICA; else echo SLAVE; fi; }
change_source() { # change_source OPTIONS: in the words of this version. The options must hold no secret, as SOURCE_ is replaced in them
  if at_least 8.0.23; then echo "CHANGE REPLICATION SOURCE TO $1"; else echo "CHANGE MASTER TO ${1//SOURCE_/MASTER_}"; fi
}
recovery_account() { # recovery_account PASSWORD (a literal): the account with which this member recovers from another one
  echo "$(change_source "SOURCE_USER = 'mysql_replication', SOURCE_PASSWORD") = $1 FOR CHANNEL 'group_replication_recovery'"
}
forget_sources() { echo "RESET $(replica_word) ALL"; }
# A log is replayed through a channel of the name `restore`, which is also in the names of its files (src/backup/restore/relay.ts)
replay_channel() { # replay_channel FIRST_FILE
  echo "$(change_source "RELAY_LOG_FILE = '$1', RELAY_LOG_POS = 4, SOURCE_HOST = 'none'") FOR CHANNEL 'restore';"
}
replay_status() { echo "SHOW $(replica_word) STATUS FOR CHANNEL 'restore'"; }
resume_replay() { # resume_replay TABLES: without the changes to these. UNTIL and FOR CHANNEL may follow
  echo "CHANGE REPLICATION FILTER REPLICATE_IGNORE_TABLE = ($1) FOR CHANNEL 'restore';"
  echo "START $(replica_word) SQL_THREAD"
}
end_replay() { echo "STOP $(replica_word) FOR CHANNEL 'restore'"; }

# --- fencing (src/mysql/group/fence.ts): without this member action, an elected primary stays read-only
FENCE_ACTION=mysql_disable_super_read_only_if_primary
is_fenced() { # an expression
  if at_least 8.0.26; then echo "EXISTS (SELECT 1 FROM performance_schema.replication_group_member_actions WHERE name = '$FENCE_ACTION' AND NOT enabled)"
  else echo FALSE; fi
}

# --- TLS
# Makes the running server show the mounted certificate. That never stands in my.cnf: with a bad pair there, mysqld starts without TLS, and lets
# nobody in. Older servers show the certificate that they have made themselves
show_pair() {
  at_least 8.0.16 || return 0
  echo "SET GLOBAL ssl_ca = '$TLS/ca.crt', GLOBAL ssl_cert = '$TLS/tls.crt', GLOBAL ssl_key = '$TLS/tls.key';"
  echo 'ALTER INSTANCE RELOAD TLS;'
}

# --- roles: 5.7 tells the primary in a status variable, later versions in a column
primary_query() { # the server_uuid of the primary
  if at_least 8.0.0; then
    echo "SELECT MEMBER_ID FROM performance_schema.replication_group_members WHERE MEMBER_ROLE = 'PRIMARY'"
  else
    echo "SELECT VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME = 'group_replication_primary_member'"
  fi
}
