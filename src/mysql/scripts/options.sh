# shellcheck shell=bash disable=SC2034
# What mysqld needs of spec.config before any agent runs. The agent applies later changes (src/agent/tasks/config).
SPEC_HEADING=$'\n# spec.config' # in the shared my.cnf (src/mysql/config.ts)
declare -A option_kind=()

split_config() { # split_config FILE: sets `base`, `stamp` and `entries`, the lines of spec.config
  local text=''
  IFS= read -r -d '' text <"$1"
  base=${text%%"$SPEC_HEADING"*}
  text=${text:${#base}+${#SPEC_HEADING}}
  stamp=${text%%$'\n'*}
  entries=${text:${#stamp}+1}; entries=${entries%$'\n'} stamp=${stamp# }
}
save_config() { # save_config STAMP ENTRIES: for every later start of mysqld in this pod
  printf '%s\n' "$base$SPEC_HEADING $1" "$2" >"$RUN/shared.cnf.new" && mv "$RUN/shared.cnf.new" "$RUN/shared.cnf"
}

read_kinds() { # read_kinds HELP: which options take a value, from the output of `mysqld --verbose --help`
  local line usage='^  (-., )?--([a-z0-9_.-]+)(\[?=)?'
  while IFS= read -r line && [[ $line != -----* ]]; do
    [[ $line != '  -'* || ! $line =~ $usage ]] || option_kind[${BASH_REMATCH[2]//-/_}]=${BASH_REMATCH[3]:-switch}
  done <"$1"
}
read_options() { # the same for this member with `base`. A dry run creates files even so
  local folder=$RUN/options own
  mkdir -p "$folder/data" && own=$(<"$RUN/my.cnf") && printf '%s\n' "${own%'!include '*}" "$base" >"$folder/my.cnf" || return
  timeout 60 "$MYSQLD" --defaults-file="$folder/my.cnf" --datadir="$folder/data" --verbose --help >"$folder/help" 2>/dev/null
  read_kinds "$folder/help"
}

# To mysqld, a switch with the value "" or "yes" is off, some switches take no value at all, and an option that lacks its value
# swallows the next line. Needs read_kinds
respell() { # respell ENTRIES
  local line name
  while IFS= read -r line; do
    name=${line%% *}
    [ -z "${name#loose_}" ] || case ${option_kind[${name#loose_}]-}:${line,,} in
      "switch:$name = " | "switch:$name = on" | "switch:$name = yes" | "switch:$name = true") line=$name ;;
      "switch:$name = no") line="$name = OFF" ;;
      "=:$name") line="$name = " ;;
    esac
    printf '%s\n' "$line"
  done <<<"$1"
}
