name: benchmarks

on:
  schedule:
    - cron: "41 2 * * 0"
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      commands: ${{ steps.list.outputs.commands }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - id: list
        run: |
          commands=$(
            basename -s .ts bench/*.ts | sed 's/^/bench -- /'
            echo chaos
            printf 'chaos -- %s\n' nodes idle presets cluster standby upgrade
          )
          echo "commands=$(jq -Rnc '[inputs]' <<<"$commands")" >>"$GITHUB_OUTPUT"

  run:
    name: npm run ${{ matrix.command }}
    needs: list
    strategy:
      fail-fast: false
      matrix:
        command: ${{ fromJSON(needs.list.outputs.commands) }}
    runs-on: ubuntu-24.04
    # As in the full tier: runs install the Debian packages that they need, and bubblewrap creates namespaces.
    container:
      image: node:26-bookworm
      options: --privileged --init --shm-size=2g
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
          fetch-depth: 0
      - run: git config --global --add safe.directory '*'
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
          generate-run-shell: false
      # Without it, providers would be measured with the weaker isolation.
      - run: apt-get update -qq && apt-get install -y -qq bubblewrap
      - name: npm run ${{ matrix.command }}
        env:
          COMMAND: ${{ matrix.command }}
        run: |
          read -ra words <<<"$COMMAND"
          npm run "${words[@]}" | tee /tmp/output
          tail -n 100 /tmp/output | sed 's/^/    /' >>"$GITHUB_STEP_SUMMARY"
