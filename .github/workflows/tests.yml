# Lint, `make test`, `make test-containers` and the tests on Windows for every pull request; the long run weekly, and
# before a release (packages.yml calls it).
#
# Not tried on GitHub. The first job runs as root in Debian, where `make test` installs what it needs.
name: tests

on:
  pull_request:
  schedule:
    - cron: "17 3 * * 1"
  workflow_call:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ github.event_name == 'pull_request' && 90 || 360 }}
    container:
      image: rust:1.95-bookworm
      # The long run makes clean systems and network namespaces.
      options: --init --shm-size 1g ${{ github.event_name != 'pull_request' && '--privileged' || '' }}
    env:
      PARLOR_INSTALL_TOOLS: "1"
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 22
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: |
          git config --global --add safe.directory "$PWD"
          rustup component add clippy rustfmt
      - run: make needs lint
      - run: make ${{ github.event_name == 'pull_request' && 'test' || 'test-long' }}

  # The black-box tests and the benchmarks need Unix. Tests that need servers are ignored.
  windows:
    runs-on: windows-2025
    timeout-minutes: 120
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v6
      - name: Take the Rust that Cargo.toml names
        run: |
          version=$(sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml)
          rustup toolchain install "$version" --profile minimal --component clippy
          rustup default "$version"
      - run: cargo clippy --locked --workspace --exclude parlor-blackbox --exclude parlor-bench --all-targets -- -D warnings
      - if: ${{ !cancelled() }}
        run: cargo test --locked --workspace --exclude parlor-blackbox --exclude parlor-bench --no-fail-fast

  # Builds the image, and runs every Compose file with the official images of the servers.
  containers:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v6
      - run: make test-containers
        env:
          PARLOR_TEST_LONG: "1"
