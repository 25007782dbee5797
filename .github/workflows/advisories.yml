name: advisories

on:
  schedule:
    - cron: "23 5 * * *"
  pull_request:
    paths: [package-lock.json]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  audit:
    name: npm audit
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      # Development dependencies count too, because the web app bundles its own.
      - run: npm audit --package-lock-only --workspaces --include-workspace-root --audit-level=high

  # npm's advisories don't cover Node itself.
  node:
    name: the pinned Node is current
    if: github.event_name != 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - run: node scripts/raise-node.ts
