name: Build

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    name: ${{ matrix.name }}
    runs-on: ubuntu-latest
    timeout-minutes: 70 # the limit for a slow stage of .ci/run, such as h2 and large
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: verify, arguments: -Pcheck verify }
          - { name: extended, arguments: -Pextended verify }
          - { name: h2, arguments: verify -DskipUnitTests -Dit.groups=h2 }
          - { name: large, arguments: verify -DskipUnitTests -Dit.groups=large }
          - { name: faults, arguments: -Pfaults verify -Dit.groups=short }
          - { name: hosts, arguments: -Phosts verify }
          - { name: browser, arguments: "test -Dtest='*BrowserTests'" }
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - name: Allow Chromium's sandbox, which Ubuntu 24.04 forbids by default
        if: matrix.name == 'browser'
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: ./mvnw -B -ntp ${{ matrix.arguments }}
      - name: Keep the logs of the tests
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: reports-${{ matrix.name }}
          path: target/*-reports

  quick-start:
    name: The README's commands and the samples
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: .ci/run readme samples

  other-systems:
    name: verify on ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    continue-on-error: true # until these jobs have been seen to pass
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: ./mvnw -B -ntp verify # The runners may have an older Maven.
        shell: bash
