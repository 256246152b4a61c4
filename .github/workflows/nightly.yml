name: nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # Includes what .ci/run skips.
  all:
    runs-on: ubuntu-latest
    timeout-minutes: 240
    container:
      image: node:24-bookworm
      options: --privileged --init --volume /var/lib/docker
    steps:
      - uses: actions/checkout@v5
      # For MongoDB, Valkey, a current Compose and the other versions of Node.
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: git config --global --add safe.directory "$PWD"
      - name: Run all tests
        shell: bash {0}
        run: |
          source .ci/prepare
          npm run test:all

  swarm:
    strategy:
      fail-fast: false
      matrix:
        system:
          - balancer
          - chunk-store
          - ledger
          - map-reduce
          - paxos
          - paxos-kv
          - pn-counter
          - raft-kv
          - redlock
          - saga
          - sharded-kv
          - snapshot
          - snowflake
          - tcc
          - three-phase-commit
          - two-phase-commit
          - vr-kv
          - work-queue
          - zookeeper-lock
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      - name: Simulate 2,000 new seeds
        env:
          SYSTEM: ${{ matrix.system }}
        run: |
          first=$((GITHUB_RUN_NUMBER * 2000))
          npx --no faultline simulate --system "$SYSTEM" --swarm --seeds "$first..$((first + 1999))"
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: store-${{ matrix.system }}
          path: |
            store
            !store/**/latest
