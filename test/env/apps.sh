#!/usr/bin/env bash
# Fetches the applications of `npm run test:apps` into FOLDER/apps. Needs Maven 3.10, Java 25, Go 1.27 and Python 3.15 with pip.
# Usage: test/env/apps.sh [liquibase|django|mysqldump|keycloak|hikari|prisma|go]...      FOLDER is $TEST_TOOLS, or .cache/env
set -euo pipefail
# shellcheck source=test/env/conda.sh
. "$(dirname "$0")/conda.sh"
mkdir -p "$TEST_TOOLS/apps"
apps=$(cd "$TEST_TOOLS/apps" && pwd)
drivers=$(cd "$(dirname "$0")/../apps/drivers" && pwd)

cached() { # cached NAME INSTALLER PACKAGE...: into $apps/NAME, unless they are there
  local folder=$apps/$1 installer=$2
  shift 2
  [ "$(cat "$folder/.fetched" 2>/dev/null)" != "$*" ] || return 0
  echo "fetching $*" >&2
  rm -rf "$folder"
  mkdir "$folder"
  (cd "$folder" && "$installer" "$@" >&2)
  echo "$*" >"$folder/.fetched"
}

from_pypi() { python3 -m pip install --quiet --disable-pip-version-check --no-deps --target . "$@"; }

from_maven() {
  local artifact
  for artifact; do
    mvn --quiet --batch-mode -Dmaven.repo.local="$apps/maven" \
      org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy -Dartifact="$artifact" -DoutputDirectory="$PWD"
  done
}

build_prisma() {
  npm install --prefix . --save-exact --ignore-scripts --no-audit --no-fund --loglevel=error "$@"
  cp "$drivers/schema.prisma" .
  CHECKPOINT_DISABLE=1 node_modules/.bin/prisma generate
}

from_go() {
  go mod init drivers
  go mod edit -go=1.27
  # in this folder, because another user may run the tests
  GOMODCACHE=$PWD/modules go get -modcacherw "$@"
}

build_keycloak() {
  from_maven "$1"
  tar -xzf ./*.tar.gz --strip-components=1
  rm ./*.tar.gz
  # otherwise each start would do it, in this shared folder
  # its Byte Buddy knows Java only up to 24
  JAVA_OPTS_APPEND=-Dnet.bytebuddy.experimental=true bin/kc.sh build --db=mysql
}

[ $# -gt 0 ] || set -- liquibase django mysqldump keycloak hikari prisma go
for name; do
  case $name in
    # the last series under an open-source licence
    liquibase) cached liquibase from_maven org.liquibase:liquibase-core:4.33.0 com.mysql:mysql-connector-j:26.10.0 \
      info.picocli:picocli:4.7.7 org.yaml:snakeyaml:2.7 com.opencsv:opencsv:5.12.0 commons-io:commons-io:2.22.0 \
      org.apache.commons:commons-{lang3:3.22.0,text:1.15.0,collections4:4.6.0} ;;
    django) cached django from_pypi Django==6.1.4 PyMySQL==1.2.4 asgiref==3.14.1 sqlparse==0.6.1 tzdata==2026.6
      # the last series that accepts MySQL 8.0
      cached django-6.0 from_pypi Django==6.0.11 ;;
    hikari) cached hikari from_maven com.zaxxer:HikariCP:7.1.0 com.mysql:mysql-connector-j:26.10.0 org.slf4j:slf4j-api:2.0.20 \
      org.mariadb.jdbc:mariadb-java-client:4.0.0
      # 3.5.10 is the last release with the option disableSessionTracking, which the pooler's tests cover.
      cached mariadb-jdbc-3 from_maven org.mariadb.jdbc:mariadb-java-client:3.5.10 ;;
    # the last series of the client and the adapter
    prisma) cached prisma build_prisma {prisma,@prisma/client,@prisma/adapter-mariadb}@7.10.1 ;;
    go) cached go from_go github.com/go-sql-driver/mysql@v1.11.0 ;;
    # for servers that come without one
    mysqldump) fetch apps/mysqldump mysql-client=9.6.0 ;;
    # the last series that needs the recipe of docs/user/applications.md
    keycloak) cached keycloak build_keycloak org.keycloak:keycloak-quarkus-dist:26.3.5:tar.gz ;;
    *) echo "the applications are liquibase, django, mysqldump, keycloak, hikari, prisma and go, not $name" >&2; exit 2 ;;
  esac
done
