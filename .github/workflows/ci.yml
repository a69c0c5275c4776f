name: CI
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read

# The version of Ubuntu is pinned because GitHub's image of 26.04 has neither conda nor Go.
# The stage `machines` installs git with conda, and `tools` installs actionlint with Go.
jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, macos-latest, windows-latest]
        stage: [lints, tests]
        include:
          - { os: ubuntu-24.04, stage: large }
          - { os: ubuntu-24.04, stage: tools }
          - { os: ubuntu-24.04, stage: servers }
          - { os: ubuntu-24.04, stage: machines }
          - { os: ubuntu-24.04, stage: portability }
    runs-on: ${{ matrix.os }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      # Each release of Rust adds lints, which must not fail an unrelated pull request.
      - run: rustup toolchain install 1.95.0 --profile minimal --component clippy,rustfmt --no-self-update
      - run: rustup default 1.95.0
      - uses: Swatinem/rust-cache@779680da715d629ac1d338a641029a2f4372abb5 # v2.8.2
        with:
          key: ${{ matrix.stage }}
          save-if: ${{ github.ref == 'refs/heads/main' }}
      - if: runner.os == 'Linux' && (matrix.stage == 'tools' || matrix.stage == 'tests')
        run: sudo apt-get update -qq && sudo apt-get install -qq --no-install-recommends zsh fish
      - run: .ci/run "$STAGE"
        shell: bash
        env:
          STAGE: ${{ matrix.stage }}
          # Together, these jobs are `.ci/run all`.
          PROTOWARD_TEST_PERCENT: 20

  long-tests:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: Swatinem/rust-cache@779680da715d629ac1d338a641029a2f4372abb5 # v2.8.2
        with:
          save-if: ${{ github.ref == 'refs/heads/main' }}
      - run: .ci/long-tests 60

  packages:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: .ci/test-wheel
      - run: .ci/test-crate
      - uses: ./ # zizmor: ignore[self-repository] actionlint only checks the action with this syntax
        with:
          args: check examples/pulsar/safe.proto --against examples/pulsar/history --root shop.Order --format github
