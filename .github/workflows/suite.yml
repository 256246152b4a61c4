name: suite

on:
  workflow_call:
    inputs:
      part:
        description: The slow tests to run; see CONTRIBUTING.md.
        type: string
        default: changed
      sanitize:
        description: Builds the C code with sanitizers.
        type: boolean
        default: false
      seed:
        description: The seed of properties that have none of their own.
        type: string
        default: "1"

permissions:
  contents: read

jobs:
  # The released systems are tested in the versions of Debian 12.
  shard:
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6]
    runs-on: ubuntu-latest
    timeout-minutes: 60
    container:
      image: node:24-bookworm
      options: --privileged --init --volume /var/lib/docker
    steps:
      - uses: actions/checkout@v5
        with:
          # A pull request is compared with origin/main. A push to main has no base, and runs every part of CI.
          fetch-depth: 0
      # .ci/prepare needs it for MySQL, MongoDB, Valkey, Consul, a current Compose, ruff, mypy and the other versions of Node.
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: git config --global --add safe.directory "$PWD"
      - run: .ci/run "$SHARD" "$PART"
        env:
          PART: ${{ inputs.part }}
          SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
          FAULTLINE_SANITIZE: ${{ inputs.sanitize && '1' || '' }}
          FAULTLINE_SEED: ${{ inputs.seed }}
