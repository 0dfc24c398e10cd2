# Lint, `make test-all`, `make test-containers` and the tests on Windows for every pull request and for main; the long run
# weekly, and before a release (packages.yml calls it).
#
# Not tried on GitHub. The first job runs as root in Debian, where `make test-all` installs what it needs.
name: tests

on:
  pull_request:
  # A pull request can only use the caches of its own branch and of main.
  push:
    branches: [main]
  schedule:
    - cron: "17 3 * * 1"
  workflow_call:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    strategy:
      fail-fast: false
      matrix:
        shard: ${{ fromJSON((github.event_name == 'pull_request' || github.event_name == 'push' && github.ref_type == 'branch') && '["1/3", "2/3", "3/3"]' || '["long"]') }}
    timeout-minutes: ${{ matrix.shard == 'long' && 360 || 90 }}
    container:
      image: rust:1.100-bookworm
      # The long run makes clean systems and network namespaces.
      options: --init --shm-size 1g ${{ matrix.shard == 'long' && '--privileged' || '' }}
    env:
      PARLOR_INSTALL_TOOLS: "1"
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          cache: npm
          cache-dependency-path: web/package-lock.json
      - uses: actions/setup-python@v6
        with:
          python-version: "3.15"
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: |
          git config --global --add safe.directory "$PWD"
          rustup component add clippy rustfmt
      - uses: Swatinem/rust-cache@v2
        with:
          # The first shard lints too, so its cache has everything that the others need.
          save-if: ${{ matrix.shard == '1/3' }}
          cache-directories: ~/.cache/parlor-tools
      - if: matrix.shard == '1/3' || matrix.shard == 'long'
        run: make needs lint
      - if: matrix.shard != 'long'
        run: make test-all
        env:
          PARLOR_TEST_SHARD: ${{ matrix.shard }}
      - if: matrix.shard == 'long'
        run: make test-long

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
      - uses: Swatinem/rust-cache@v2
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
