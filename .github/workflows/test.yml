name: test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  quick:
    name: npm test (${{ matrix.os }}, Node ${{ matrix.node }})
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, ubuntu-24.04-arm, macos-15, macos-15-intel]
        # The oldest supported version, and the current one.
        node: ["26.0.0", "26"]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      - run: npm test
      # The shards run on Linux x64 only, and these depend on the platform too.
      - run: npm test -- --only unit --only scripts
      # The tests run on the pinned Node, but an installed command runs on the user's own.
      - run: npm run build -- quorate
      - name: Run the installed command
        working-directory: ${{ runner.temp }}
        shell: bash
        run: |
          npm install --global "$GITHUB_WORKSPACE"/dist/quorate-[0-9]*.tgz
          echo 'export default () => 40 + 2;' >sum.js
          quorate job preview sum.js | grep -x 42

  setup:
    name: npm test in a clone with Node 20
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: "20.19.0"
          cache: npm
      - run: npm test

  images:
    name: Docker images
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: "26"
          cache: npm
      - run: npm run build -- quorate --deb
      - name: Build the Debian image
        run: docker build --tag quorate-debian --file packaging/Dockerfile dist
      - name: Build the image of quorate compose
        run: |
          npm install --global ./dist/quorate-[0-9]*.tgz
          package="$(npm root --global)/quorate"
          version=$(node_modules/.bin/node -p process.versions.node)
          docker build --tag quorate-npm --build-arg NODE_VERSION="$version" --file "$package/packaging/npm.Dockerfile" "$package"
      - name: Run a program in each
        shell: bash
        run: |
          echo 'print(6 * 7)' >answer.py
          for image in quorate-debian quorate-npm; do
            docker run --rm --network none --cap-drop ALL --volume "$PWD/answer.py:/answer.py:ro" "$image" job preview /answer.py | grep -x 42
          done

  full:
    name: npm run test:full (${{ matrix.shard }}/9)
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8, 9]
    runs-on: ubuntu-24.04
    # The tier installs Debian's packages, and bubblewrap needs to create namespaces.
    container:
      image: node:26-bookworm
      options: --privileged --init --shm-size=2g
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
          # The upgrade test takes the last release from the history.
          fetch-depth: 0
      # The checkout belongs to the runner's user, and the container runs as root.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # The tier uses it to install SeaweedFS, Caddy and Compose from conda-forge.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
          generate-run-shell: false
      # Each entry is named after the hash of its own inputs, so an older cache is safe to restore.
      - uses: actions/cache@v5
        with:
          path: ~/.cache/quorate-build
          key: build-${{ matrix.shard }}-${{ hashFiles('circuits/**', 'contracts/**', 'test/contracts/**', 'scripts/circuits/**', 'package-lock.json') }}
          restore-keys: build-${{ matrix.shard }}-
      - run: npm run test:full -- --shard ${{ matrix.shard }}/9
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: browser-traces-${{ matrix.shard }}
          path: .cache/web-tests
          include-hidden-files: true
          if-no-files-found: ignore
