# shellcheck shell=bash
# MySQL's administrative interface, which takes connections beyond max_connections (docs/adr/0043).

admin_options() ( # prints lines for my.cnf, and writes the login of the client and the agent
  # A client tries the interface after error 1040, which it would not get while a storm overflows the queue of the SQL port
  echo 'back_log = 4096'
  has_admin_interface || exit
  ip=${POD_IP:-$HOST} port=$(admin_port_of "$PORT") from=127.0.0.251
  echo "admin_address = $ip" # it takes no wildcard
  echo "admin_port = $port"
  # auth_socket does not work over TCP, and the Secret's passwords may be ahead of the server's. So the local account has a twin with a
  # password of this container's, good only from a loopback address (accounts.sh). The password's ending is for validate_password
  [[ $ip != *:* ]] || from=::1
  umask 077
  hex=$(od -An -N16 -tx8 /dev/urandom) || exit
  lines '[client]' "host=$ip" "port=$port" "bind-address=$from" "password=${hex// /}-Qz7-Xw8" >"$RUN/admin.cnf"
)
