# shellcheck shell=bash
# Prepares spec.config for the start of mysqld, before any agent runs. The agent applies later changes
# (src/agent/tasks/config).

# The line of the shared my.cnf after which the entries of spec.config begin (src/mysql/config/my-cnf.ts).
SPEC_HEADING=$'\n# spec.config'


# respell HELP <ENTRIES: Rewrites option lines so that mysqld reads them as intended. mysqld treats a boolean
# with the value "" or "yes" as off, some booleans accept no value, and an option that lacks its value
# consumes the next line. HELP is a file with the output of `mysqld --verbose --help`, the only source for
# which options are boolean.
respell() {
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

# Saves the pod's own copy of the shared my.cnf, unless it has one. The ConfigMap changes for all pods at
# once, but each pod must keep its initial settings, plus those that its agent has applied.
keep_config() {
  local text base rest own folder=$RUN/options
  [ ! -e "$RUN/shared.cnf" ] || return 0
  text=$(<"$CONFIG/my.cnf") && own=$(<"$RUN/my.cnf") || return
  base=${text%%"$SPEC_HEADING"*} rest=${text:${#base}}
  if [[ $rest = ?*$'\n'* ]]; then # spec.config has at least one entry.
    mkdir -p "$folder/data" && lines "${own%'!include '*}" "$base" >"$folder/my.cnf" || return
    # Use a scratch data directory, because mysqld creates files even with --help.
    timeout 60 "$MYSQLD" --defaults-file="$folder/my.cnf" --datadir="$folder/data" --verbose --help >"$folder/help" 2>/dev/null
    rest=$(respell "$folder/help" <<<"$rest") || return
  fi
  lines "$base$rest" >"$RUN/shared.cnf.new" && mv "$RUN/shared.cnf.new" "$RUN/shared.cnf"
}
