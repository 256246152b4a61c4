name: nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  all:
    uses: ./.github/workflows/suite.yml
    with:
      part: all
      sanitize: true
      seed: ${{ github.run_number }}

  checkers:
    runs-on: ubuntu-latest
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      - run: npx vitest run test/checkers --testTimeout 0
        env:
          FAULTLINE_SWEEP: 20000
      - run: npx vitest run test/system-under-test/kit/consensus
        if: ${{ !cancelled() }}
        env:
          FAULTLINE_SWEEP: 10

  campaign:
    strategy:
      fail-fast: false
      matrix:
        environment: [local, docker]
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      - run: npm run campaign -- --environment "$ENVIRONMENT"
        env:
          ENVIRONMENT: ${{ matrix.environment }}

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
