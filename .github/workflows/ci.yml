# Tests pull requests and `main`. The nightly workflow calls it for a strict run.
name: test
on:
  pull_request:
  push:
    branches: [main]
  workflow_call:
    inputs:
      strict:
        description: Run everything on the real dist, without samples or retries
        type: boolean
        default: false

permissions:
  contents: read

env:
  # The runner's `chromium` has no AppArmor profile, so its sandbox does not start.
  KRAFTSCOPE_BROWSER: google-chrome
  KRAFTSCOPE_SUDO: 'yes'

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    strategy:
      fail-fast: false
      matrix:
        # Together, these parts are a whole strict run.
        part: ${{ fromJSON(inputs.strict && '["rust", "browser", "kafka", "dist"]' || '["all"]') }}
    steps:
      - uses: actions/checkout@v6
      - uses: ./.github/actions/toolchains
      - name: Allow the user namespaces that the sandboxes of WebKit and Firefox need
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - uses: actions/cache@v5
        with:
          path: |
            ~/.cargo/registry
            target/debug
            target/wasm*
          key: test-${{ matrix.part }}-${{ hashFiles('Cargo.lock', 'rust-toolchain.toml') }}
      - run: bash .ci/run ${{ inputs.strict && format('--strict --{0}', matrix.part) || '' }}
      # A crashed browser leaves evidence even when the run passes.
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: evidence-${{ matrix.part }}
          path: target/browser
          if-no-files-found: ignore
  # On `main`, the deploy workflow runs this.
  dist:
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
      - uses: ./.github/actions/toolchains
      - run: cargo xtask test --dist
  clippy:
    runs-on: ${{ matrix.system }}
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        system: [windows-latest, macos-latest]
    steps:
      - uses: actions/checkout@v6
      - run: rustup toolchain install
      - run: cargo clippy --workspace --all-targets -- -D warnings
