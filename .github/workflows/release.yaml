# Builds the package, the image, the chart, the archives and krew's manifest of a tag, as artifacts of the run.
# It publishes nothing.
name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  suite:
    uses: ./.github/workflows/release-suite.yaml

  build:
    needs: suite
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          package-manager-cache: false
      - name: Check the tag
        run: |
          version=$(node --print 'require("./package.json").version')
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "The tag is $GITHUB_REF_NAME, but package.json has $version. Tag this commit v$version." >&2
            exit 1
          fi
      - name: Check the addresses
        run: |
          npm ci
          node scripts/publish.mjs repository
          node scripts/publish.mjs image
      - name: Build the package
        run: |
          mkdir -p "$RUNNER_TEMP/release/package"
          npm pack --pack-destination "$RUNNER_TEMP/release/package"
      # The files of the chart and the package have the same name, so each gets a folder.
      - name: Build the chart
        run: |
          helm=$(node scripts/programs/helm.mjs)
          "$helm" package deploy --destination "$RUNNER_TEMP/release/chart"
      - name: Build the image
        run: |
          image=$(node scripts/publish.mjs image)
          docker build --tag "$image" .
          docker run --rm "$image" --version
          docker save --output "$RUNNER_TEMP/release/image.tar" "$image"
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: noderoll-${{ github.ref_name }}
          path: ${{ runner.temp }}/release
          if-no-files-found: error

  archive:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        include:
          - { platform: linux-x64, runner: ubuntu-24.04 }
          - { platform: linux-arm64, runner: ubuntu-24.04-arm }
          - { platform: darwin-x64, runner: macos-15-intel }
          - { platform: darwin-arm64, runner: macos-15 }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          package-manager-cache: false
      - name: Build the archive and its checksum
        run: npm run archive -- --official
      - name: Resize a simulated cluster with it
        env:
          PLATFORM: ${{ matrix.platform }}
        run: |
          export NODEROLL_TEST_ARCHIVE="$PWD/archives/noderoll-${GITHUB_REF_NAME#v}-$PLATFORM.tar.gz"
          npm test -- test/archive/unpacked.test.ts
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: noderoll-${{ github.ref_name }}-${{ matrix.platform }}
          path: archives
          if-no-files-found: error

  krew:
    needs: archive
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          package-manager-cache: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: noderoll-${{ github.ref_name }}-*
          merge-multiple: true
          path: archives
      - name: Write the manifest for krew
        run: node scripts/publish.mjs krew archives
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: krew-${{ github.ref_name }}
          path: archives/noderoll.yaml
          if-no-files-found: error
