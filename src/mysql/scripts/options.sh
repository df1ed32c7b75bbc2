# shellcheck shell=bash disable=SC2034
# Reads option files the way mysqld does, by asking it: `--verbose --help` lists every option with the value that a start would give it.
SPEC_HEADING=$'\n# spec.config' # in the shared my.cnf (src/mysql/config.ts)
declare -A option_kind=() option_value=()

split_config() { # split_config FILE: sets `base`, `stamp` and `entries`, the lines of spec.config. Starts no process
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

dry_run() { timeout 60 "$MYSQLD" --defaults-file="$RUN/options/my.cnf" --datadir="$RUN/options/data" "$@"; } # it creates files even so

# read_options ENTRIES: as if this member had them after `base`. Sets `option_kind`, `option_value`, `option_errors` and `option_warnings`
read_options() {
  local folder=$RUN/options own line name part=usage status
  local usage='^  (-., )?--([a-z0-9_.-]+)(\[?=)?' logged='\[(ERROR|Warning)\] (\[[^]]*\] )*([^ ]*mysqld: )?(.*[^.])'
  option_kind=() option_value=() option_errors='' option_warnings=''
  rm -rf "$folder" && mkdir -p "$folder/data" && own=$(<"$RUN/my.cnf") || return
  printf '%s\n' "${own%'!include '*}" "$base" "$1" >"$folder/my.cnf" || return
  dry_run --log-error-verbosity=2 --verbose --help >"$folder/help" 2>"$folder/log"
  status=$?
  while IFS= read -r line; do
    case $part:$line in
      usage:-----*) part=values ;;
      'usage:  -'*) [[ ! $line =~ $usage ]] || option_kind[${BASH_REMATCH[2]//-/_}]=${BASH_REMATCH[3]:-switch} ;;
      values:) break ;;
      values:*) read -r name line <<<"$line"; option_value[${name//-/_}]=${line#"$folder/data/"} ;;
    esac
  done <"$folder/help"
  while IFS= read -r line; do
    [[ $line =~ $logged ]] || continue
    line=${BASH_REMATCH[4]}
    case ${BASH_REMATCH[1]}:$line in
      ERROR:Aborting | 'ERROR:Parsing options for plugin'* | 'ERROR:Failed to initialize'*) ;;
      ERROR:*) [[ $option_errors = *"$line"* ]] || option_errors+="${option_errors:+; }$line" ;;
      "Warning:option '"*) [[ $option_warnings = *"$line"* ]] || option_warnings+="${option_warnings:+; }$line" ;;
    esac
  done <"$folder/log"
  if [ "$status" = 1 ] && [ -z "$option_errors" ]; then # an unknown character set is told before there is a log
    read -r line <"$folder/log"; option_errors=${line#*mysqld: }
  fi
  [ "$status $part" = '0 values' ] || [ -n "$option_errors" ]
}

# To mysqld, a switch with the value "" or "yes" is off, some switches take no value at all, and an option that lacks its value
# swallows the next line. Needs read_options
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
