name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  tests:
    uses: ./.github/workflows/tests.yml

  build:
    needs: tests
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    container: node:26-bookworm
    environment: release
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: apt-get update && apt-get install -y gnupg apt-utils rpm createrepo-c
      # The dependencies are installed and first run before the key is there.
      - run: npm run build && npm run docs
      - run: printenv SIGNING_KEY | gpg --batch --import
        env:
          SIGNING_KEY: ${{ secrets.SIGNING_KEY }}
      - run: npm run release -- --key "$FINGERPRINT"
        env:
          FINGERPRINT: ${{ vars.SIGNING_FINGERPRINT }}
      - uses: actions/upload-artifact@v4
        with:
          name: holdfast-${{ github.ref_name }}
          path: dist/release
          if-no-files-found: error
