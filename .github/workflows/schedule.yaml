# The full run, each night and before a release, in shards that each fit the six hours of a job.
name: schedule
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  full:
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # the tests of upgrades build earlier releases
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version-file: .node-version
          package-manager-cache: false
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with:
          go-version: '1.27'
          cache: false
      - uses: actions/setup-java@d1374f8ac74474200d16ef8ecee22c7ae7a51880 # v6.3.0
        with:
          distribution: temurin
          java-version: '25'
      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0 # v7.1.0
        with:
          python-version-file: .python-version
      - uses: helm/kind-action@ef37e7f390d99f746eb8b610417061a60e82a6cc # v1.14.0
        with:
          install_only: true
      - name: Unload the AppArmor profile of the runner's MySQL, which would also confine mysqld in kind
        run: |
          if sudo grep -q '^/usr/sbin/mysqld ' /sys/kernel/security/apparmor/profiles; then
            sudo apparmor_parser -R /etc/apparmor.d/usr.sbin.mysqld
          fi
      # as root, because it installs packages, and some tests mount small volumes and make cgroups
      - run: sudo --preserve-env env "PATH=$PATH" .ci/run --full --shard "$SHARD_OF_STEPS"
        env:
          SHARD_OF_STEPS: ${{ matrix.shard }}/${{ strategy.job-total }}
