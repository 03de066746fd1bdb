# Runs the gate on a tagged release. It then publishes the release to this repository's container registry and release page,
# and its manual to GitHub Pages. The logic is in hack/publish.sh.
name: Release

on:
  push:
    tags: ["v*"]

permissions: {}

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}

jobs:
  gate:
    uses: ./.github/workflows/gate.yml
    permissions:
      contents: read

  publish:
    needs: gate
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write # the release page
      packages: write # the image and the chart
      id-token: write # signs the provenance
      attestations: write # stores the provenance
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the version depends on the history
          persist-credentials: false
      - run: hack/publish.sh check
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          check-latest: true
          cache: false # a release must not contain what another workflow built
      - run: hack/publish.sh build
      - id: push
        run: hack/publish.sh push
        env:
          GH_TOKEN: ${{ github.token }}
      - name: Attest the files
        uses: actions/attest-build-provenance@v4
        with:
          subject-path: dist/*
      - name: Attest the image
        uses: actions/attest-build-provenance@v4
        with:
          subject-name: ${{ steps.push.outputs.image }}
          subject-digest: ${{ steps.push.outputs.image-digest }}
          push-to-registry: true
      - name: Attest the chart
        uses: actions/attest-build-provenance@v4
        with:
          subject-name: ${{ steps.push.outputs.chart }}
          subject-digest: ${{ steps.push.outputs.chart-digest }}
          push-to-registry: true
      # The release page comes last, so that the workflow can be repeated after any earlier failure.
      - run: hack/publish.sh release
        env:
          GH_TOKEN: ${{ github.token }}

  # The site has its own jobs, so that a failure leaves the release published and only these jobs need to be repeated.
  build-site:
    needs: publish
    if: ${{ !contains(github.ref_name, '-') }} # a prerelease does not replace the site
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the version depends on the history
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          check-latest: true
          cache: false
      - run: hack/publish.sh site
      - uses: actions/upload-pages-artifact@v5
        with:
          path: .build/site

  # In the repository's settings, the source of Pages must be GitHub Actions, and the environment github-pages must allow the tags v*.
  deploy-site:
    needs: build-site
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      pages: write # replaces the site
      id-token: write # proves to Pages which workflow deploys
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - id: deploy
        uses: actions/deploy-pages@v5
