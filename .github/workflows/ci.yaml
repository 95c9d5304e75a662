name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  part:
    strategy:
      fail-fast: false
      matrix:
        # The part `cluster` needs cgroup v1, which GitHub's runners lack.
        part: [check, test, features, stories, faults, random, chains, compatibility, real, ssh, demos]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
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
          apt-get install --yes --no-install-recommends iproute2 python3-pip systemd systemd-sysv
      - run: .ci/run ${{ matrix.part }}
