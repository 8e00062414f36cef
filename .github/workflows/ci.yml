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
      - uses: mamba-org/setup-micromamba@v3
      # The image of the runner includes kind.
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" CI_KUBERNETES=.ci/kind .ci/run ${{ matrix.stage }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs-${{ matrix.stage }}
          path: target/ci/*.log
