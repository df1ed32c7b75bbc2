# shellcheck shell=bash
# What mysqld needs of spec.config before any agent runs. The agent applies later changes (src/agent/tasks/config).
SPEC_HEADING=$'\n# spec.config' # in the shared my.cnf (src/mysql/config/config.ts)

# To mysqld, a switch with the value "" or "yes" is off, some switches take no value at all, and an option that lacks its value
# swallows the next line. Which options are switches, only `mysqld --verbose --help` tells
respell() { # respell HELP <ENTRIES
  local line name usage='^  (-., )?--([a-z0-9_.-]+)(\[?=)?'
  local -A kinds=()
  while IFS= read -r line && [[ $line != -----* ]]; do
    [[ $line != '  -'* || ! $line =~ $usage ]] || kinds[${BASH_REMATCH[2]//-/_}]=${BASH_REMATCH[3]:-switch}
  done <"$1" || return
  while IFS= read -r line; do
    name=${line%% *}
    [ -z "${name#loose_}" ] || case ${kinds[${name#loose_}]-}:${line,,} in
      "switch:$name = " | "switch:$name = on" | "switch:$name = yes" | "switch:$name = true") line=$name ;;
      "switch:$name = no") line="$name = OFF" ;;
      "=:$name") line="$name = " ;;
    esac
    lines "$line"
  done
}

keep_config() { # The ConfigMap changes under all pods at once. Each pod keeps its first settings, and those that its agent has applied
  local text base rest own folder=$RUN/options
  [ ! -e "$RUN/shared.cnf" ] || return 0
  text=$(<"$CONFIG/my.cnf") && own=$(<"$RUN/my.cnf") || return
  base=${text%%"$SPEC_HEADING"*} rest=${text:${#base}}
  if [[ $rest = ?*$'\n'* ]]; then # entries follow the heading
    mkdir -p "$folder/data" && lines "${own%'!include '*}" "$base" >"$folder/my.cnf" || return
    # it creates files even so
    timeout 60 "$MYSQLD" --defaults-file="$folder/my.cnf" --datadir="$folder/data" --verbose --help >"$folder/help" 2>/dev/null
    rest=$(respell "$folder/help" <<<"$rest") || return
  fi
  lines "$base$rest" >"$RUN/shared.cnf.new" && mv "$RUN/shared.cnf.new" "$RUN/shared.cnf"
}
