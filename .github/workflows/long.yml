# The suites that are too slow for .ci/run. Each has its own job, because a job may take at most six hours.
name: Long suites

on:
  schedule:
    - cron: "17 2 * * 0" # every Sunday
  workflow_dispatch:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      suites: ${{ steps.list.outputs.suites }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - id: list
        run: echo "suites=$(LIST=1 SUITES=all test/e2e/long.sh | cut -d' ' -f1 | jq -cRn '[inputs]')" >>"$GITHUB_OUTPUT"

  suite:
    name: ${{ matrix.suite }}
    needs: list
    strategy:
      fail-fast: false
      matrix:
        suite: ${{ fromJSON(needs.list.outputs.suites) }}
    uses: ./.github/workflows/gate.yml
    with:
      arguments: test WHAT=long SUITES=${{ matrix.suite }}
