# shellcheck shell=bash
# Configures MySQL's administrative interface, which accepts connections beyond max_connections
# (docs/adr/0043).

# Prints the interface's lines for my.cnf, and writes admin.cnf with the login for client.sh and the agent.
admin_options() (
  # Clients fall back to the interface after error 1040. They would not get that error if a connection storm
  # overflowed the listen queue of the SQL port.
  echo 'back_log = 4096'
  has_admin_interface || exit
  ip=${POD_IP:-$HOST} port=$(admin_port_of "$PORT") from=127.0.0.251
  echo "admin_address = $ip" # admin_address accepts no wildcard.
  echo "admin_port = $port"
  # auth_socket does not work over TCP, and the Secret's passwords may be newer than the server's. So
  # accounts.sh creates a second local account, which has a random password for this container and works only
  # from a loopback address. The password's suffix satisfies validate_password.
  [[ $ip != *:* ]] || from=::1
  umask 077
  hex=$(od -An -N16 -tx8 /dev/urandom) || exit
  lines '[client]' "host=$ip" "port=$port" "bind-address=$from" "password=${hex// /}-Qz7-Xw8" >"$RUN/admin.cnf"
)
