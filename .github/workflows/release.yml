# Builds all packages when a tag such as v0.2.0 is pushed, and attaches them to a release if all suites pass.
# It needs no secrets but the token that GitHub gives to every workflow.
# Publishing on PyPI uses a trusted publisher, which is set up there once; until then the last job fails alone.
name: release
on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  gate:
    uses: ./.github/workflows/gate.yml
    with:
      task: full

  build:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: ubuntu-24.04, options: "--pgo --zig --compatibility manylinux2014" }
          - { os: ubuntu-24.04-arm, options: "--pgo --zig --compatibility manylinux2014" }
          - { os: macos-15-intel, options: "" }
          - { os: macos-15, options: "" }
          - { os: windows-2022, options: "" }
    runs-on: ${{ matrix.os }}
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-python@v5
        with:
          python-version: "3.12"
      - run: |
          python -m pip install 'maturin[zig]>=1.8,<2'
          maturin build --profile fast --out dist ${{ matrix.options }}
        if: runner.os == 'Windows'
      - run: |
          rustup component add llvm-tools
          cargo xtask package ${{ matrix.options }}
        if: runner.os != 'Windows'
      - name: The installed command runs in an empty folder
        run: |
          python -m pip install dist/*.whl
          cd "$(mktemp -d)"
          faultlab run raft/leader_isolated
      - uses: actions/upload-artifact@v4
        with:
          name: packages-${{ matrix.os }}
          path: |
            dist
            !dist/*.tgz

  image:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - run: |
          docker build -f xtask/packaging/Containerfile -t faultlab .
          docker run --rm faultlab run raft/leader_isolated
          docker save faultlab | gzip > faultlab-image.tar.gz
      - uses: actions/upload-artifact@v4
        with:
          name: packages-image
          path: faultlab-image.tar.gz

  release:
    needs: [gate, build, image]
    if: startsWith(github.ref, 'refs/tags/')
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with: { pattern: packages-*, merge-multiple: true, path: dist }
      - run: |
          xtask/packaging/npm/pack
          cd dist
          sha256sum -- * > SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --generate-notes ./*
        env:
          GH_TOKEN: ${{ github.token }}

  pypi:
    needs: release
    runs-on: ubuntu-latest
    permissions:
      id-token: write
    steps:
      - uses: actions/download-artifact@v4
        with: { pattern: packages-*, merge-multiple: true, path: dist }
      - run: mkdir wheels && mv dist/*.whl wheels/
      - uses: pypa/gh-action-pypi-publish@release/v1
        with: { packages-dir: wheels }
