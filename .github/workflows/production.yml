name: production

on:
  schedule:
    - cron: "17 3 * * 3"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  rehearse:
    name: npm run chaos -- production
    runs-on: ubuntu-24.04
    # The run installs Debian's packages, and bubblewrap needs to create namespaces.
    container:
      image: node:26-bookworm
      options: --privileged --init --shm-size=2g
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # For Go, Caddy and Compose.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
          generate-run-shell: false
      # The parties aren't root, and Ubuntu's kernel would refuse their namespaces.
      - run: echo 0 >/proc/sys/kernel/apparmor_restrict_unprivileged_userns
      - run: npm run --silent chaos -- production --json | tee -a "$GITHUB_STEP_SUMMARY"
