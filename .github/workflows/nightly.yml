# The checks that are too slow or too strict for every change.
name: nightly
on:
  schedule:
    - cron: '23 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  strict:
    uses: ./.github/workflows/ci.yml
    with:
      strict: true
  systems:
    runs-on: ${{ matrix.system }}
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        system: [windows-latest, macos-latest]
    steps:
      - uses: actions/checkout@v6
      - uses: ./.github/actions/toolchains
      - name: Run the README's test command as a user does
        run: CI=false cargo xtask test
        shell: bash
  mutants:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v6
      - uses: ./.github/actions/toolchains
      - run: cargo xtask mutants
  packages:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
      - uses: ./.github/actions/toolchains
      - run: cargo xtask package --verify
      - run: cargo xtask docs
  speed:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
      - run: rustup toolchain install
      - run: sudo apt-get update && sudo apt-get install --yes valgrind
      - name: Report a loss of more than 5 % in any workload
        run: cargo xtask speed --instructions
      - name: Check the raft-rs benchmark, which is outside the workspace
        working-directory: xtask/raft-baseline
        run: cargo fmt --check && cargo clippy --locked -- -D warnings
  scale:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
      - run: rustup toolchain install
      - name: Check that the page's figures for 100,000 partitions are current
        run: |
          cargo run --release --package kraftscope-cli -- measure scale --modes zookeeper,kraft --partitions 10,1000,10000,30000,100000 --json > web/compare/scale.json
          git diff --exit-code web/compare/scale.json
  zoo:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v6
      - run: rustup toolchain install
      - name: Search for every historical bug, including those that are too slow for the tests
        run: cargo run --release --package kraftscope-cli -- zoo
  twin:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        mode: [kraft, zookeeper]
    env:
      MODE: ${{ matrix.mode }}
      SCRIPTS: 10
    steps:
      - uses: actions/checkout@v6
      - uses: ./.github/actions/toolchains
      - name: Play random scripts that no other night gets on a real Kafka cluster
        run: cargo xtask twin --random "$SCRIPTS" --seed $(( 1000 + GITHUB_RUN_NUMBER * SCRIPTS )) --mode "$MODE" --shrink
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: twin-${{ matrix.mode }}
          path: |
            target/twin/cases
            target/twin/logs
  lockstep:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
      - uses: ./.github/actions/toolchains
      - name: Compare seeds that no other night gets with Kafka's own classes
        run: cargo xtask lockstep --steps 1000000 --seed $(( 100000 + GITHUB_RUN_NUMBER * 10000 )) --checks
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: lockstep
          path: target/lockstep
  fuzz:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        shard: [0, 1, 2, 3, 4, 5, 6, 7]
    env:
      SHARD: ${{ matrix.shard }}
      SHARDS: ${{ strategy.job-total }}
      SEEDS: 250000
    steps:
      - uses: actions/checkout@v6
      - run: rustup toolchain install
      - name: Fuzz a range of seeds that no other shard or night gets
        run: |
          from=$(( (GITHUB_RUN_NUMBER * SHARDS + SHARD) * SEEDS ))
          echo "seeds $from to $(( from + SEEDS - 1 ))"
          cargo run --release --package kraftscope-cli -- fuzz --from "$from" --seeds "$SEEDS"
