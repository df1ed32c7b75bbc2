# The gate. schedule.yaml runs everything.
name: test
on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  anywhere:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version-file: .node-version
          package-manager-cache: false
      - run: npm ci
      - run: npm test

  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 120 # nothing is cached
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # the gate reads the history, and the tests of upgrades build earlier releases
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version-file: .node-version
          package-manager-cache: false
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with:
          go-version: '1.27'
          cache: false
      - uses: helm/kind-action@ef37e7f390d99f746eb8b610417061a60e82a6cc # v1.14.0
        with:
          install_only: true
      - name: Unload the AppArmor profile of the runner's MySQL, which would also confine mysqld in kind
        run: |
          if sudo grep -q '^/usr/sbin/mysqld ' /sys/kernel/security/apparmor/profiles; then
            sudo apparmor_parser -R /etc/apparmor.d/usr.sbin.mysqld
          fi
      # as root, because it installs packages, and some tests mount small volumes and make cgroups
      - run: sudo --preserve-env env "PATH=$PATH" .ci/run
