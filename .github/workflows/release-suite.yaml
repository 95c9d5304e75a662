# Runs each part of the release suite: every night, and on the commit of each release.
name: Release suite

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  part:
    strategy:
      fail-fast: false
      matrix:
        # The part `cluster` needs cgroup v1, which GitHub's runners lack.
        part: [check, test, features, stories, faults, random, chaos, chains, compatibility, real, ssh, benchmarks, demos]
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    # The hosts of the tests need root on Debian 12, with namespaces, mounts and control groups of their own.
    container:
      image: node:26-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          # The tests of compatibility build earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with:
          go-version: '1.27'
          cache: false
      - name: Prepare the container
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          apt-get update
          apt-get install --yes --no-install-recommends iproute2 postgresql python3-pip systemd systemd-sysv
      - run: npm run test:release -- ${{ matrix.part }}
