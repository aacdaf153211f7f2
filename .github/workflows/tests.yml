name: Tests

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      tier:
        description: The argument of .ci/run
        type: string
        default: ''

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.tier && 360 || 90 }}
    # The tests need Debian 12, and create namespaces, control groups and loop devices.
    container:
      image: node:26-bookworm
      options: --privileged --init --volume /dev:/dev --volume /tmp
    steps:
      # The upgrade tests build earlier releases from the history.
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
      - run: git config --global --add safe.directory "$PWD"
      - run: .ci/run "$TIER"
        env:
          TIER: ${{ inputs.tier }}
