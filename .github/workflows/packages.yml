# Builds the packages of docs/start/install.md on a tag, and attaches them with their checksums to its release.
#
# Not tried on GitHub. The commands of the job for Linux on x86-64 have been run on Debian; the ARM, Mac and Windows
# jobs, the upload and the release have not.
name: packages

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/tests.yml

  build:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm, macos-15, macos-15-intel]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-python@v6
        with:
          python-version: "3.15"
      - name: Take the Rust that Cargo.toml names
        run: |
          version=$(sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml)
          rustup toolchain install "$version" --profile minimal
          rustup default "$version"
      - name: Check that the tag names the version that is built
        if: github.ref_type == 'tag'
        run: grep -Fx "version = \"${GITHUB_REF_NAME#v}\"" Cargo.toml
      - run: make package
      - name: Install and run each package, in the oldest and the newest supported Debian
        if: runner.os == 'Linux'
        run: |
          sudo apt-get update
          sudo apt-get install --yes --no-install-recommends mmdebstrap debian-archive-keyring
          sudo deploy/packages/try --packages target/packages bookworm trixie
      - name: Install and run the wheel
        if: runner.os == 'macOS'
        run: |
          python3 -m venv "$RUNNER_TEMP/venv"
          "$RUNNER_TEMP/venv/bin/pip" install --no-index target/packages/parlor-*.whl
          "$RUNNER_TEMP/venv/bin/parlor" play friends --seed 7
      - name: Install from the git URL, by cargo and by pip
        if: matrix.runner == 'ubuntu-24.04'
        run: deploy/packages/try-source
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.runner }}
          path: target/packages/
          if-no-files-found: error

  windows:
    runs-on: windows-2025
    timeout-minutes: 120
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-python@v6
        with:
          python-version: "3.15"
      - name: Take the Rust that Cargo.toml names
        run: |
          version=$(sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml)
          rustup toolchain install "$version" --profile minimal
          rustup default "$version"
      - name: Build parlor.exe, with the C runtime linked in
        run: cargo build --profile dist --locked --package parlor
        env:
          RUSTFLAGS: -C target-feature=+crt-static
      - run: python deploy/packages/pack.py --binary target/dist/parlor.exe
      - name: Unpack the zip outside the checkout, and run it
        run: python deploy/packages/try_windows.py target/packages/parlor-*-windows-x86_64.zip
      - uses: actions/upload-artifact@v7
        with:
          name: windows
          path: target/packages/
          if-no-files-found: error

  release:
    if: github.ref_type == 'tag'
    needs: [test, build, windows]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
      TAG: ${{ github.ref_name }}
    steps:
      - uses: actions/download-artifact@v8
        with:
          path: packages
          merge-multiple: true
      - run: |
          cd packages
          sha256sum -- * >../SHA256SUMS
          gh release create "$TAG" --verify-tag --generate-notes ../SHA256SUMS ./*
