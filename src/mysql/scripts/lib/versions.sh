# shellcheck shell=bash
# Collects everything in the scripts that differs between MySQL versions, so that no other script needs a
# version number. src/mysql/dialects is the counterpart for the operator's programs, and a test compares the
# two.
#
# Images of MySQL 5.7 have bash 4.2, which lacks `local -n` and `${x@Q}`, and under `set -u` rejects `${a[@]}`
# for an empty array.

# MYSQLD_VERSION holds only digits and dots. A container's first script reads it from mysqld, and its child
# scripts inherit it.
if [ -z "${MYSQLD_VERSION:-}" ]; then
  MYSQLD_VERSION=$("$MYSQLD" --no-defaults --version 2>/dev/null) || { say "$MYSQLD does not run: is this an image of MySQL?"; exit 1; }
  MYSQLD_VERSION=${MYSQLD_VERSION#*Ver }
  export MYSQLD_VERSION=${MYSQLD_VERSION%%[ -]*}
fi

# at_least VERSION: True if the server has that version or a newer one.
at_least() {
  local have=$MYSQLD_VERSION.0.0. want=$1.
  while [ -n "$want" ]; do
    [ "${have%%.*}" = "${want%%.*}" ] || { [ "${have%%.*}" -gt "${want%%.*}" ]; return; }
    have=${have#*.} want=${want#*.}
  done
}

# --- Capabilities

# True if the applier runs in parallel and preserves the commit order by default.
can_apply_in_parallel() { at_least 8.0.27; }
# True if innodb_log_writer_threads may be turned off. The option is older than 8.4, but untested there.
can_skip_log_writers() { at_least 8.4.0; }
# True if the server can limit the memory of a session (connection_memory_limit).
can_limit_sessions() { at_least 8.0.28; }
has_components() { at_least 8.0.0; }
# True if MD5() and SHA1() need no component.
has_builtin_md5() { ! at_least 9.6.0; }
# True if innodb_native_foreign_keys exists. Older versions always use InnoDB's own foreign keys.
can_choose_foreign_keys() { at_least 9.6.0; }
can_clone() { at_least 8.0.17; }
# True if the administrative interface is used. It is older than 8.0.27, but untested there.
has_admin_interface() { at_least 8.0.27; }
# True if the group uses the XCom communication stack, which has its own port. Later versions use the MYSQL
# stack on the SQL port.
uses_xcom() { ! at_least 8.0.27; }

# --- my.cnf
group_port() { if uses_xcom; then echo "$XCOM_PORT"; else echo "$PORT"; fi; }
# Prints the my.cnf lines that only some versions support or need.
version_options() {
  if can_clone; then echo 'plugin_load_add = mysql_clone.so'; fi
  if ! uses_xcom; then echo 'loose_group_replication_communication_stack = MYSQL'; fi
  # Before 8.0.21, Group Replication does not support binary log checksums.
  if ! at_least 8.0.21; then echo 'binlog_checksum = NONE'; fi
  # Give 5.7 the defaults of 8.0. Group Replication needs the first four. Without the last one, metadata_locks
  # is empty, and the agent cannot detect a running backup.
  if ! at_least 8.0.0; then
    lines 'master_info_repository = TABLE' 'relay_log_info_repository = TABLE' \
      'transaction_write_set_extraction = XXHASH64' 'log_slave_updates = ON' \
      "performance_schema_instrument = 'wait/lock/metadata/sql/mdl=ON'"
    # Turn off the thread cache. If 5.7 hands a connection to a cached thread as its shutdown begins, the
    # shutdown hangs until the server is killed, and 8.0 then refuses to upgrade the data.
    echo 'thread_cache_size = 0'
  fi
  # Allow all addresses, because XCom accepts only private ones by default, and a pod may have any address.
  # IPv6 needs 8.0.14. Newer servers need the list too, because a group that older ones bootstrapped uses
  # XCom.
  local list=white ipv6=''
  ! at_least 8.0.14 || ipv6=,::/0
  ! at_least 8.0.22 || list=allow
  echo "loose_group_replication_ip_${list}list = 0.0.0.0/0$ipv6"
}

# --- Data directories of other versions (MySQL manual, Upgrade Paths and Downgrade Paths).
# src/mysql/upgrade-paths.ts applies the same rules to images.

# True if the data directory is from MySQL 5.7, and 8.0 has not upgraded it yet.
holds_57_data() { [ -e "$DATA/mysql/user.frm" ]; }
# Prints the MySQL version that wrote the data directory. Like mysqld, it reads the header of mysql.ibd.
data_version() {
  ! holds_57_data || { echo 5.7.0; return; }
  local LC_ALL=C byte number=0
  if [ -e "$DATA/mysql.ibd" ]; then
    # The version number is in the last four of the first twelve bytes.
    for _ in {1..12}; do
      byte=''; IFS= read -r -d '' -n 1 byte || :; printf -v byte %d "'$byte"
      number=$(((number << 8 | byte & 255) & 0xffffffff))
    done <"$DATA/mysql.ibd"
  fi
  # Without a version number, leave the decision to mysqld. A clone may have been interrupted while moving its
  # files into place, which mysqld resumes.
  [ "$number" != 0 ] || { echo "$MYSQLD_VERSION"; return; }
  echo "$((number / 10000)).$((number / 100 % 100)).$((number % 100))"
}
# steps_from VERSION: Prints the release series, one per line, through which data of that version must be
# upgraded before this server can open it.
steps_from() {
  local series
  for series in 5.7 8.0 8.4 9.7; do # An upgrade must not skip any of these series.
    if at_least "$series" && [ "${MYSQLD_VERSION%.*}" != "$series" ] && ! MYSQLD_VERSION=$1 at_least "$series"; then echo "$series"; fi
  done
}
# can_open VERSION: True if this server can open data of that version, given that steps_from prints nothing.
# From 8.0.35 on, a server can also open data of a newer patch release of its series.
can_open() {
  at_least "$1" || { [ "${MYSQLD_VERSION%.*}" = "${1%.*}" ] && at_least 8.0.35; }
}

# --- init_file

# compound_statement TEXT: Prints a compound statement for an init_file. Before 8.0.18, that file has no
# DELIMITER and is split only at line ends, so the statement goes on one line.
compound_statement() {
  if at_least 8.0.18; then lines 'DELIMITER $$' "$1 \$\$" 'DELIMITER ;'; else echo "${1//$'\n'/ };"; fi
}

# --- Accounts

# identified_by PASSWORD: Prints the IDENTIFIED clause for a password, given as an SQL literal. From 8.4 on it
# names the plugin, because an account from 5.7 keeps its old plugin through 8.0, and 8.4 no longer loads
# that.
identified_by() {
  if at_least 8.4.0; then echo "IDENTIFIED WITH caching_sha2_password BY $1"; else echo "IDENTIFIED BY $1"; fi
}
# Prints the password options of the operator's accounts. Only the Secret determines when a password changes,
# so it never expires, and each start may set the same one again.
account_rules() {
  if at_least 8.0.0; then echo 'PASSWORD EXPIRE NEVER PASSWORD HISTORY 0 PASSWORD REUSE INTERVAL 0 DAY'
  else echo 'PASSWORD EXPIRE NEVER'; fi
}
# Prints the privileges of the replication account, one per line. They cover recovery from the binary log,
# clone and the MYSQL communication stack. An unknown privilege would abort the init_file, and leave the
# server without its accounts (seen on 8.0.15).
replication_privileges() {
  echo 'REPLICATION SLAVE'
  if at_least 8.0.0; then lines CONNECTION_ADMIN BACKUP_ADMIN; fi
  if can_clone; then echo CLONE_ADMIN; fi
  if ! uses_xcom; then echo GROUP_REPLICATION_STREAM; fi
  ! has_admin_interface || echo SERVICE_CONNECTION_ADMIN
}
replica_word() { if at_least 8.0.22; then echo REPLICA; else echo SLAVE; fi; }
# change_source OPTIONS: Prints CHANGE REPLICATION SOURCE in this version's syntax. The options must hold no
# secret, because SOURCE_ may be replaced anywhere in them.
change_source() {
  if at_least 8.0.23; then echo "CHANGE REPLICATION SOURCE TO $1"; else echo "CHANGE MASTER TO ${1//SOURCE_/MASTER_}"; fi
}
# recovery_account PASSWORD: Prints the statement that sets the account for distributed recovery. PASSWORD is
# an SQL literal.
recovery_account() {
  echo "$(change_source "SOURCE_USER = 'mysql_replication', SOURCE_PASSWORD") = $1 FOR CHANNEL 'group_replication_recovery'"
}
forget_sources() { echo "RESET $(replica_word) ALL"; }

# replay_channel FIRST_FILE: Prints the statement that creates the channel for a replay. The channel's name,
# `restore`, is also part of the names of the relay logs that `backup fetch` writes. A caller can
# set `channel` to address another one with these functions.
replay_channel() {
  echo "$(change_source "RELAY_LOG_FILE = '$1', RELAY_LOG_POS = 4, SOURCE_HOST = 'none'") FOR CHANNEL '${channel:-restore}';"
}
replay_status() { echo "SHOW $(replica_word) STATUS FOR CHANNEL '${channel:-restore}'"; }
# resume_replay TABLES: Prints the statements that start the applier, ignoring changes to these tables. The
# caller may append UNTIL and FOR CHANNEL.
resume_replay() {
  echo "CHANGE REPLICATION FILTER REPLICATE_IGNORE_TABLE = ($1) FOR CHANNEL '${channel:-restore}';"
  echo "START $(replica_word) SQL_THREAD"
}
end_replay() { echo "STOP $(replica_word) FOR CHANNEL '${channel:-restore}'"; }
workers_variable() { if at_least 8.0.26; then echo replica_parallel_workers; else echo slave_parallel_workers; fi; }

# --- Fencing (src/mysql/group/keep-primary-read-only.ts). If this member action is disabled, an elected
# primary stays read-only.
FENCE_ACTION=mysql_disable_super_read_only_if_primary
# Prints an SQL condition that is true if the group is fenced.
is_fenced() {
  if at_least 8.0.26; then echo "EXISTS (SELECT 1 FROM performance_schema.replication_group_member_actions WHERE name = '$FENCE_ACTION' AND NOT enabled)"
  else echo FALSE; fi
}

# --- TLS
# Prints the statements that make the running server load the mounted certificate. It is never named in
# my.cnf, because with an invalid certificate or key there, mysqld would start without TLS and reject all
# logins. Servers before 8.0.16 use their self-generated certificate.
show_pair() {
  at_least 8.0.16 || return 0
  echo "SET GLOBAL ssl_ca = '$TLS/ca.crt', GLOBAL ssl_cert = '$TLS/tls.crt', GLOBAL ssl_key = '$TLS/tls.key';"
  echo 'ALTER INSTANCE RELOAD TLS;'
}

# --- Roles

# Prints a query for the primary's server_uuid. MySQL 5.7 has it in a status variable, and later versions in a
# column.
primary_query() {
  if at_least 8.0.0; then
    echo "SELECT MEMBER_ID FROM performance_schema.replication_group_members WHERE MEMBER_ROLE = 'PRIMARY'"
  else
    echo "SELECT VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME = 'group_replication_primary_member'"
  fi
}
