#!/usr/bin/env bash
# make release: writes the CLI archives, the image, manifests, Helm chart, JSON Schemas, instructions, SBOMs and checksums to dist/.
#   IMAGE=NAME          the image in release.yaml and the chart (default: millrace:VERSION)
#   PLATFORM=OS/ARCH,…  build only these platforms; the image gets the Linux ones
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

version=${1:?usage: release.sh VERSION}
platforms=$(tr , '\n' <<<"${PLATFORM:-linux/amd64,linux/arm64,darwin/amd64,darwin/arm64}")
linux=$(grep ^linux/ <<<"$platforms" | paste -sd, -) || {
  echo "PLATFORM must include a Linux platform for the image, such as linux/amd64" >&2
  exit 1
}

# archive DIR FILE... writes a tar stream that depends only on the files' names and contents.
archive() {
  tar --create --sort=name --mtime="@${SOURCE_DATE_EPOCH:-0}" --owner=0 --group=0 --numeric-owner \
    --mode=u=rwX,go=rX --directory "$@"
}

# sbom VERSION PROGRAM prints a CycloneDX SBOM, which is reproducible without a serial number and a timestamp.
# cyclonedx-gomod calls the standard library std@go1.x, but vulnerability scanners match stdlib@1.x.
sbom() {
  .build/bin/cyclonedx-gomod bin -json -std -noserial -notimestamp -version "$@" |
    sed -E 's,"pkg:golang/std@go([0-9a-z.]+)[^"]*","pkg:golang/stdlib@\1",
      /"name": "std",/ { s/"std"/"stdlib"/; n; s/"go([0-9a-z.]+)[^"]*"/"\1"/; }'
}

# dist/ is replaced only after everything has been built.
work=.build/release
rm -rf "$work"
mkdir -p "$work"/{cli,dist}

make image manifests schemas VERSION="$version" PLATFORM="$linux"
archive .build/image oci-layout index.json blobs >"$work/dist/image.tar"
cp .build/manifests/single.yaml "$work/dist/release.yaml"
archive .build/manifests --transform s,^chart,millrace, chart | gzip --no-name >"$work/dist/millrace-${version%%+*}.tgz"
cp .build/schemas/millrace.schema.json "$work/dist"
archive .build schemas | gzip --no-name >"$work/dist/schemas.tar.gz"
cp examples/pipeline.yaml "$work/dist/example.yaml"
cp hack/dist/{README.md,kustomization.yaml} CHANGELOG{,-old}.md "$work/dist"

cp LICENSE docs/millrace.1 "$work/cli"
for platform in $platforms; do
  echo "building the CLI for $platform"
  CGO_ENABLED=0 GOOS=${platform%/*} GOARCH=${platform#*/} \
    go build -trimpath -buildvcs=false -ldflags "-s -w -X main.version=$version" -o "$work/cli/millrace" .
  name=$work/dist/millrace_${version%%+*}_${platform/\//_}
  archive "$work/cli" millrace millrace.1 LICENSE | gzip --no-name >"$name.tar.gz"
  # The image's controller is the same program.
  GOOS=${platform%/*} GOARCH=${platform#*/} sbom "v$version" "$work/cli/millrace" >"$name.cdx.json"
  grep -q '"purl": "pkg:golang/stdlib@' "$name.cdx.json" || { echo "$name.cdx.json does not name Go's standard library; update sbom in $0" >&2; exit 1; }
done

(cd "$work/dist" && sha256sum -- *) >"$work/SHA256SUMS"
mv "$work/SHA256SUMS" "$work/dist"
rm -rf dist
mv "$work/dist" dist
ls -lh dist
