#!/usr/bin/env bash
# mysql-57.sh VERSION, for mysql.sh. Unlike the official 5.7 image, conda-forge's build neither finds its own files nor makes a certificate.
set -euo pipefail
# shellcheck source=test/env/conda.sh
. "$(dirname "$0")/conda.sh"
fetch 5.7/package "mysql=$1"
cd "$TEST_TOOLS/5.7"
[ ! -x bin/mysqld ] || exit 0
# yaSSL reads only PKCS #1 keys
openssl genrsa -traditional -out key.pem 2048
openssl req -x509 -key key.pem -subj /CN=mysql -days 3650 -out cert.pem
mkdir -p bin
ln -sf ../package/bin/{mysql,mysqldump,mysql_tzinfo_to_sql} bin
install /dev/stdin bin/mysqld <<'END'
#!/bin/sh
top=${0%/*}/..
exec "$top/package/bin/mysqld" "$@" --basedir="$top/package" --plugin-dir="$top/package/lib/plugin" \
  --lc-messages-dir="$top/package/share/mysql" --ssl-ca="$top/cert.pem" --ssl-cert="$top/cert.pem" --ssl-key="$top/key.pem"
END
