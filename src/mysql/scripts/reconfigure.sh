#!/usr/bin/env bash
# reconfigure.sh STAMP: gives the running server the spec.config of the ConfigMap, as far as SET GLOBAL can. Prints its digest and `applied WARNINGS`,
# `restart VARIABLES` or `refused WHY`. Fails when it is to be tried again. Not SET PERSIST: that would outlive the pod and win over spec.config.
set -uo pipefail
. "${BASH_SOURCE%/*}/env.sh"
. "$SCRIPTS/versions.sh"
. "$SCRIPTS/memory.sh"
. "$SCRIPTS/options.sh"
. "$SCRIPTS/variables.sh"
TOUCHED=$RUN/config.touched # variables in which the server may differ from shared.cnf, after a run that was cut short
FIXED='innodb_data_file_path innodb_page_size innodb_undo_tablespaces lower_case_table_names'

conclude() {
  [ "$1" = applied ] || say "spec.config: $*"
  echo "${new_stamp%% *} $*"
  exit 0
}
confirm() { # a server that has started meanwhile may have read the file too early
  server_sql 'DO 0' >/dev/null && [ "$(<"$RUN/mysqld.pid")" = "$server_pid" ] && rm -f "$TOUCHED" || exit 1
}

split_config "$CONFIG/my.cnf"; new_stamp=$stamp new=$entries
[ "$new_stamp" = "$1" ] || exit 1
split_config "$RUN/shared.cnf"; old=$entries stamp=${stamp:-$new_stamp}
server_pid=$(<"$RUN/mysqld.pid") && read_options "$old" || exit 1
new=$(respell "$new")

# --- what has changed
declare -A old_lines=() new_lines=() fixed_value=()
while IFS= read -r line; do variable_of "$line" && old_lines[$variable]+=$line$'\n'; done <<<"$old"
while IFS= read -r line; do variable_of "$line" && new_lines[$variable]+=$line$'\n'; done <<<"$new"
changed=$({
  for name in "${!old_lines[@]}" "${!new_lines[@]}"; do [ "${old_lines[$name]-}" = "${new_lines[$name]-}" ] || echo "$name"; done
  [ ! -e "$TOUCHED" ] || cat "$TOUCHED"
} | sort -u)
[ -n "$changed" ] || { save_config "${new_stamp%% *} ${stamp#* }" "$new" || exit 1; conclude applied "$option_warnings"; }

# --- would mysqld start with it? Only the running server knows the variables of installed plugins and components
unknown=''
for name in $changed; do
  [[ ${new_lines[$name]-loose_} = loose_* ]] || is_option "$name" || is_installed "$name" || unknown+="${unknown:+, }$name"
done
[ -z "$unknown" ] || conclude refused "unknown variable $unknown"
for name in $FIXED; do fixed_value[$name]=${option_value[$name]-}; done
read_options "$new" || exit 1
[ -z "$option_errors" ] || conclude refused "$option_errors"
for name in $changed; do
  [[ ${option_warnings//-/_} != *"option '$name': boolean"* ]] || conclude refused "$name must be ON or OFF"
  [ "${fixed_value[$name]-${option_value[$name]-}}" = "${option_value[$name]-}" ] || conclude refused "$name is fixed at initialization"
done
if at_least 8.0.16; then # this also looks at some paths
  while read -r line; do
    case $line in *'] unknown '*) break ;; *'[ERROR]'*) line=${line##*'] '}; conclude refused "${line%.}" ;; esac
  done <<<"$(dry_run --validate-config 2>&1)"
fi
[ "${stamp#* }" = "${new_stamp#* }" ] || conclude restart 'for another image or memory limit'

# --- set it
echo "$changed" >"$TOUCHED" || exit 1
set_variables "$changed" || exit 1
if [ -n "$refusal" ]; then
  why=$refusal
  read_options "$old" && set_variables "$changed" || exit 1
  confirm
  conclude refused "$why"
fi
if [ -z "$static" ]; then
  save_config "$new_stamp" "$new" || exit 1
  confirm
  say "spec.config: set ${changed//$'\n'/ }"
  conclude applied "$option_warnings"
fi
# the rest comes with the rollout, one member at a time, and not with the next crash
for name in $static; do new_lines[$name]=${old_lines[$name]-}; done
save_config "- ${stamp#* }" "$(printf %s "${new_lines[@]}")" || exit 1
confirm
conclude restart "for$static"
