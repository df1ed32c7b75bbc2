# shellcheck shell=bash
# Copies the accounts of the source after a dump, with their password hashes. `notes` collects what differs from the source.
ACCOUNT="CONCAT(QUOTE(user), '@', QUOTE(host))"
notes=''

copy_accounts() {
  local usable="plugin IN ($PASSWORD_PLUGINS) AND (plugin <> 'mysql_native_password' OR authentication_string <> '')" line statements='' refused=''
  # Roles come first, as CREATE USER names the default ones. Whoever cannot log in here may still be a role or a definer
  must_ask "SELECT CONCAT('SHOW CREATE USER ', $ACCOUNT, ';') FROM mysql.user WHERE $USER_ACCOUNTS AND $usable
    ORDER BY (user, host) NOT IN (SELECT FROM_USER, FROM_HOST FROM mysql.role_edges)" --raw
  must_ask "SET print_identified_with_as_hex = ON; $answer DO 0" --raw
  statements=${answer:+${answer//$'\nCREATE USER '/$';\nCREATE USER '};}
  must_ask "SELECT CONCAT('CREATE USER ', $ACCOUNT, ' ACCOUNT LOCK;') FROM mysql.user WHERE $USER_ACCOUNTS AND NOT ($usable)" --raw
  # the client's error would quote a hash
  answer=$(sql --binary-mode 2>&1 < <(printf '%s\n' "$answer" "$statements")) || give_up "an account cannot be created here: error $(error_number "$answer")"
  ! name_some "CONCAT(user, '@', host)" "FROM mysql.user WHERE $USER_ACCOUNTS AND NOT ($usable) AND account_locked = 'N'" ||
    notes+=" Locked, as they have no password that works here: $answer."

  must_ask "SELECT CONCAT('SHOW GRANTS FOR ', $ACCOUNT, ';') FROM mysql.user WHERE $USER_ACCOUNTS" --raw
  must_ask "$answer DO 0" --raw
  while IFS= read -r line; do
    [[ $line = ERROR* ]] || continue
    say "a privilege was not granted: $line"; refused=yes
  done < <(single_grants <<<"$answer" | sql --binary-mode --force 2>&1)
  [ -z "$refused" ] || notes+=' Some privileges could not be granted: the log of the Job names them.'
}
single_grants() { # one global privilege a statement: this server may not know all of them
  local line privilege privileges rest
  while IFS= read -r line; do
    if [[ $line =~ ^GRANT\ ([A-Z_, ]+)(\ ON\ \*\.\*\ TO\ .*) ]]; then
      rest=${BASH_REMATCH[2]}
      IFS=, read -r -a privileges <<<"${BASH_REMATCH[1]}"
      for privilege in "${privileges[@]}"; do echo "GRANT $(privilege_here "$privilege")$rest;"; done
    elif [ -n "$line" ]; then echo "$line;"; fi
  done
}

note_losses() {
  own "SELECT IFNULL(SUBSTRING_INDEX(GROUP_CONCAT(DISTINCT name), ',', 5), '') FROM (SELECT CAST(DEFINER AS BINARY) AS name FROM information_schema.VIEWS
    UNION SELECT DEFINER FROM information_schema.ROUTINES UNION SELECT DEFINER FROM information_schema.TRIGGERS UNION SELECT DEFINER FROM information_schema.EVENTS
    ) AS definers WHERE name NOT IN (SELECT CAST(CONCAT(user, '@', host) AS BINARY) FROM mysql.user)"
  [ -z "$answer" ] || notes+=" Create these definers after the promotion: $answer."
  own "SELECT IFNULL(SUBSTRING_INDEX(GROUP_CONCAT(DISTINCT TABLE_SCHEMA, '.', TABLE_NAME), ',', 5), '') FROM information_schema.COLUMNS
    WHERE DATA_TYPE = 'float' AND TABLE_SCHEMA NOT IN ($SYSTEM_SCHEMAS)"
  [ -z "$answer" ] || notes+=" A dump rounds FLOAT values to six digits, as in $answer."
}
