# Runs .ci/run as root, for the other workflows.
name: Gate

on:
  workflow_call:
    inputs:
      arguments:
        description: Arguments for make. Without them, .ci/run runs the gate.
        type: string
        default: ""

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the compatibility checks need the earlier releases
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          check-latest: true
          cache: false # root has its own caches
      - name: Run
        env:
          ARGUMENTS: ${{ inputs.arguments }}
        run: |
          sudo git config --global --add safe.directory "$PWD"
          # The runner's conda installs Helm, and the packaged Kubernetes.
          sudo env CI=true PATH="$PATH:$CONDA/condabin" .ci/run $ARGUMENTS
