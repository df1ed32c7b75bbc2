# shellcheck shell=bash disable=SC2034
# Has a changed spec.config applied (reconfigure.sh), and publishes `config`: its digest, the outcome and the details (src/controller/facts/config.ts).
config_pid='' config_tried='' config_done='' config_next_try=0 config_pause=1

apply_config() {
  local base stamp entries outcome
  [ "$state" != DOWN ] && [ -e "$RUN/shared.cnf" ] && reap config_pid || return
  if [ "$code" = 0 ] && read -r outcome <"$RUN/config.outcome"; then
    config_done=$config_tried
    publish config "$outcome" news
  fi
  if [ -z "$config_tried" ]; then
    split_config "$RUN/shared.cnf"
    config_tried=${stamp:--}
    [ -z "$stamp" ] || publish config "${stamp%% *} applied"
    # otherwise mysqld may have warnings, or the agent before this one was cut short
    [ -n "$entries" ] || [ -e "$RUN/config.touched" ] || config_done=$stamp
  fi
  [ "$tick" = 0 ] || return
  split_config "$CONFIG/my.cnf"
  [ -n "$stamp" ] && [ "$stamp" != "$config_done" ] || return # an operator that writes no stamp replaces the pods
  [ "$stamp" = "$config_tried" ] || config_next_try=0 config_pause=1
  [ "$SECONDS" -ge "$config_next_try" ] || return
  # a server that has taken no statement for minutes must not hold back the rollout for ever
  [ "$config_pause" -lt "$REPEAT_MOST" ] || publish config "${stamp%% *} restart" news
  config_tried=$stamp config_done='' config_next_try=$((SECONDS + config_pause)); double config_pause
  bash "$SCRIPTS/reconfigure.sh" "$stamp" >"$RUN/config.outcome" & config_pid=$!
}

# Notifies the operator when SQL has changed a setting that it judges (src/mysql/settings.ts)
replica=slave; ! at_least 8.0.26 || replica=replica
settings_query="SELECT CRC32(CONCAT_WS(',', @@global.binlog_error_action, @@global.binlog_format, @@global.default_storage_engine, @@global.gtid_mode,"
settings_query+=" @@global.init_connect, @@global.init_$replica, @@global.${replica}_exec_mode, @@global.${replica}_type_conversions, @@global.sync_binlog,"
settings_query+=" @@global.innodb_flush_log_at_trx_commit, @@global.innodb_doublewrite, @@global.innodb_checksum_algorithm, @@global.innodb_log_checksums,"
settings_query+=" @@global.innodb_log_compressed_pages, @@global.slow_query_log, @@global.general_log))"
! at_least 8.0.0 || settings_query+=", (SELECT SUM(CRC32(CONCAT(VARIABLE_NAME, VARIABLE_VALUE))) FROM performance_schema.persisted_variables),
  (SELECT SUM(CRC32(FILTER_RULE)) FROM performance_schema.replication_applier_global_filters),
  (SELECT SUM(CRC32(FILTER_RULE)) FROM performance_schema.replication_applier_filters WHERE FILTER_RULE <> 'mysql.%')"
settings_query=${settings_query//$'\n'/ }
watch_settings() {
  [ "$state" != DOWN ] && [ "$tick" = 0 ] && ask "$settings_query;" && [[ $row = [0-9]* ]] || return
  publish settings "$row" "${published[settings]-}" # no news the first time
}
