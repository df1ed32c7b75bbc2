# shellcheck shell=bash disable=SC2034
# Gives system variables of the running server the values that read_options (options.sh) has found last.

server_sql() { timeout 20 "${CLIENT_COMMAND[@]}" --binary-mode --show-warnings -e "SET SESSION sql_mode = ''; $1" 2>&1; }
is_option() { [ -n "${option_kind[$1]-}${option_value[$1]+yes}" ]; }
is_installed() { # by INSTALL COMPONENT or INSTALL PLUGIN. Other variables without an option, such as time_zone, would fail the next start
  local found
  found=$(server_sql "SELECT COUNT(*) FROM performance_schema.global_variables WHERE VARIABLE_NAME = '$1'
    AND (INSTR('$1', '.') OR EXISTS (SELECT 1 FROM mysql.plugin WHERE INSTR('$1', name) = 1))") || exit 1
  [[ $found = 1* ]]
}
variable_of() { # variable_of LINE: sets `variable` to its name without modifiers
  variable=${1%%[ =]*}; variable=${variable#loose_}
  [[ $variable = [a-z]* ]] || return
  is_option "$variable" || case $variable in skip_?* | disable_?* | enable_?* | maximum_?*) variable=${variable#*_} ;; esac
}

needs_restart() { # needs_restart VARIABLE LINE: although SET GLOBAL may take it. Without a line, it is to get its default
  local limit
  [[ ${old_lines[$1]-}${new_lines[$1]-} != *maximum_"$1"* ]] || return 0
  case $1 in
    group_replication_flow_control_* | group_replication_transaction_size_limit | group_replication_consistency | group_replication_member_* | \
      group_replication_message_cache_size | group_replication_autorejoin_tries | group_replication_recovery_*) return 1 ;;
    # read when replication starts or TLS is set up; or the statement does something else than the option
    group_replication_* | replica_* | slave_* | default_table_encryption | ssl_* | tls_* | admin_* | innodb_monitor_* | offline_mode) return 0 ;;
    # all members at once could run out of memory
    innodb_buffer_pool_size) limit=$(memory_limit); [ -n "$limit" ] && [ "${option_value[$1]}" -gt $((limit * 3 / 4)) ] ;;
    # only a start computes their defaults
    innodb_io_capacity_max | innodb_redo_log_capacity | host_cache_size | table_definition_cache | thread_cache_size) [ -z "$2" ] ;;
    *) return 1 ;;
  esac
}

set_variable() { # set_variable VARIABLE LINE: sets `said` to the server's error or warnings
  local name=$1 value=${option_value[$1]-} literal
  if ! is_option "$name"; then # of a component or an installed plugin
    value=${2#* = }
    [[ -z $2 || $2 = *' = '* && $value =~ ^([0-9]+|[A-Za-z/].*)$ ]] || { said=static; return 1; }
  fi
  [ "$name" != default_time_zone ] || name=time_zone
  [ "$value" != '(No default value)' ] || value=''
  if [ -z "$2" ]; then literal=DEFAULT
  elif [[ $value =~ ^(TRUE|FALSE|-?[0-9]+(\.[0-9]+)?(e[-+][0-9]+)?)$ ]]; then literal=$value
  else literal=$(quoted "$value"); fi
  case $name in character_set_server | collation_server) # each resets the other
    name=character_set_server literal=$(quoted "${option_value[character_set_server]}")
    [ -z "${line_of[collation_server]-}" ] || literal+=", GLOBAL collation_server = $(quoted "${option_value[collation_server]}")" ;;
  esac
  said=$(server_sql "SET GLOBAL $name = $literal") && return
  [[ $said = *'ERROR 1232 '* ]] && said=$(server_sql "SET GLOBAL $name = $(quoted "$value")") # text that looks like a number
}

set_variables() { # set_variables VARIABLES: sets `static` to those that need a restart, and `refusal`. Fails when the server cannot be asked now
  local name line said again=''
  local -A line_of=()
  static='' refusal=''
  while IFS= read -r line; do variable_of "$line" && line_of[$variable]=$line; done <"$RUN/options/my.cnf"
  for name in $1; do
    if needs_restart "$name" "${line_of[$name]-}"; then static+=" $name"
    elif ! set_variable "$name" "${line_of[$name]-}"; then again+=" $name"
    elif [ -n "$said" ] && [ "$name" != innodb_buffer_pool_size ]; then again+=" $name"; fi
  done
  for name in $again; do # one variable may limit another, as innodb_io_capacity_max does
    set_variable "$name" "${line_of[$name]-}" || case $said in
      '' | *'ERROR 20'??' '* | *'ERROR 1040 '* | *'ERROR 1053 '* | *'ERROR 1205 '* | *'ERROR 1317 '* | *' ongoing'* | *' in progress'*) return 1 ;;
      *'ERROR 1193 '*) ! is_option "$name" || static+=" $name" ;; # otherwise it is loose
      static | *'ERROR 1238 '* | *'ERROR 1228 '* | *'ERROR 3093 '*) static+=" $name" ;;
      *) said=${said##*ERROR }
        if [ -z "${new_lines[$name]-}" ]; then static+=" $name"; else refusal+="${refusal:+; }$name: ${said#*: }"; fi ;;
    esac
  done
}
