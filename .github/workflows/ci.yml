name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  stage:
    name: ${{ matrix.stage }}
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      matrix:
        stage: [static, unit, clients, conformance, system, recovery, delivery, kubernetes]
    steps:
      - uses: actions/checkout@v7
        with:
          # The rolling upgrade builds the latest release from the history.
          fetch-depth: 0
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v3
      # The image of the runner includes kind.
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" CI_KUBERNETES=.ci/kind .ci/run ${{ matrix.stage }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs-${{ matrix.stage }}
          path: target/ci/*.log

  platform:
    name: ${{ matrix.system }}
    runs-on: ${{ matrix.system }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        system: [windows-2025, macos-15]
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-python@v7
        with:
          python-version: "3.11"
      - run: ./mvnw -B -ntp package -Pquick
      - run: python -m pip install ./clients/python
      - run: .ci/check-platform
