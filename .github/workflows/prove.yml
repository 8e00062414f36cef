name: Prove

on:
  schedule:
    - cron: "23 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  prove:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        # The tier, and the parts for which it has no room.
        parts: ["", speed containers network faults damage load]
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: sudo apt-get update && sudo apt-get install -y faketime redis-server
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" ./holdfast prove hour ${{ matrix.parts }}
