name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: "26"
          package-manager-cache: false
      - name: Check that the tag is the version
        run: test "$GITHUB_REF_NAME" = "v$(node -p 'require("./package.json").version')"
      - run: npm run build -- quorate slim
      - name: Collect the tarballs and their checksums
        run: |
          mkdir "$RUNNER_TEMP/release"
          cp dist/quorate-{,slim-}"${GITHUB_REF_NAME#v}.tgz" "$RUNNER_TEMP/release"
          cd "$RUNNER_TEMP/release"
          sha256sum -- *.tgz >SHA256SUMS
      - name: Install the tarball without scripts, and run a program
        working-directory: ${{ runner.temp }}
        run: |
          npm install --global --ignore-scripts "./release/quorate-${GITHUB_REF_NAME#v}.tgz"
          echo 'print(6 * 7)' >answer.py
          quorate job preview answer.py | grep -x 42
      - uses: actions/upload-artifact@v6
        with:
          name: release
          path: ${{ runner.temp }}/release

  rehearse:
    uses: ./.github/workflows/production.yml

  # A job of its own, so that no build tool runs with permission to write.
  attach:
    needs: [build, rehearse]
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: release
      - name: Create the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          source="$GITHUB_SERVER_URL/$GH_REPO/blob/$GITHUB_REF_NAME"
          gh release create "$GITHUB_REF_NAME" ./*.tgz SHA256SUMS --verify-tag --title "Quorate ${GITHUB_REF_NAME#v}" \
            --notes "See [what changed]($source/CHANGELOG.md) and [how to upgrade]($source/docs/upgrading.md)."
