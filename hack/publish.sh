#!/usr/bin/env bash
# The steps of .github/workflows/release.yml. Every address derives from the workflow's GITHUB_* variables.
#   publish.sh check     checks that the tag matches the version, and prints the addresses
#   publish.sh build     writes dist/ for those addresses
#   publish.sh push      pushes the image and the chart from dist/, and appends their names and digests to GITHUB_OUTPUT
#   publish.sh release   creates the GitHub release with the files of dist/
#   publish.sh site      builds the manual into .build/site, with links to the source files at the tag
# push and release need GH_TOKEN. For tests, REGISTRY replaces the host's registry, and INSECURE=1 allows plain HTTP.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

die() { echo "$*" >&2; exit 1; }

for name in GITHUB_SERVER_URL GITHUB_REPOSITORY GITHUB_REF_NAME; do
  [ -n "${!name:-}" ] || die "$name is not set; this script runs in the release workflow. To build a release yourself, run make release"
done
tag=$GITHUB_REF_NAME host=${GITHUB_SERVER_URL#*://}

# In a shallow clone, every commit seems to be the one that set the version.
[ "$(git rev-parse --is-shallow-repository)" = false ] || die "the version depends on the git history; run git fetch --unshallow"
version=$(hack/version.sh)
[[ $version == *+* ]] || die "this commit's version is $version, which is not a release; tag the commit that removed -dev from internal/cli/VERSION"
number=${version%%+*}
[ "$tag" = "v$number" ] || die "the tag $tag does not match the version $number in internal/cli/VERSION; use the tag v$number"

# These are the addresses that GitHub documents for a host's container registry. Repository names there must be lower case.
if [ "$host" = github.com ]; then registry=${REGISTRY:-ghcr.io}; else registry=${REGISTRY:-containers.$host}; fi
image=$registry/${GITHUB_REPOSITORY,,}
chart=$image/charts/millrace
source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY

build() {
  make release VERSION="$version" IMAGE="$image:$number" SOURCE="$source" RUNBOOKS="$source/blob/$tag/docs/operate/monitoring.md"
}

check_dist() {
  (cd dist && sha256sum --check --quiet SHA256SUMS) || die "dist/ is missing or was changed; run publish.sh build"
  grep -qF "image: $image:$number" dist/release.yaml || die "dist/ was not built for $image:$number; run publish.sh build"
}

# check_unpublished keeps a repeated workflow from replacing the image of a release that users already have.
check_unpublished() {
  local output
  if output=$(gh release view "$tag" --repo "$host/$GITHUB_REPOSITORY" 2>&1); then die "$tag is already published; release a new version instead"; fi
  [[ $output == *"release not found"* ]] || die "cannot check whether $tag is already published: $output"
}

# digest prints the last digest in a tool's output.
digest() { grep -oE 'sha256:[0-9a-f]{64}' <<<"$1" | tail -n 1; }

push() {
  local helm layout=$PWD/.build/publish output image_digest chart_digest
  : "${GH_TOKEN:?}" "${GITHUB_ACTOR:?}" "${GITHUB_OUTPUT:?}"
  check_dist
  check_unpublished
  helm=$(hack/helm.sh)
  # The image's push and the provenance action read Docker's file, so one login serves all three.
  export HELM_REGISTRY_CONFIG=${DOCKER_CONFIG:-$HOME/.docker}/config.json
  "$helm" registry login ${INSECURE:+--plain-http} --username "$GITHUB_ACTOR" --password-stdin "$registry" <<<"$GH_TOKEN"

  rm -rf "$layout"
  mkdir -p "$layout"
  tar --extract --file dist/image.tar --directory "$layout"
  output=$(go -C internal/image run . push ${INSECURE:+-insecure} "$layout" "$image:$number")
  image_digest=$(digest "$output")
  output=$("$helm" push ${INSECURE:+--plain-http} "dist/millrace-$number.tgz" "oci://${chart%/*}" 2>&1) || die "$output"
  chart_digest=$(digest "$output")
  printf '%s\n' "image=$image" "image-digest=$image_digest" "chart=$chart" "chart-digest=$chart_digest" | tee -a "$GITHUB_OUTPUT"
}

release() {
  local flags=(--repo "$host/$GITHUB_REPOSITORY" --verify-tag --title "Millrace $number")
  check_dist
  [[ $number != *-* ]] || flags+=(--prerelease)
  gh release create "$tag" "${flags[@]}" --notes-file - dist/* <<END
Read the [changelog]($source/blob/$tag/CHANGELOG.md). If the cluster runs Tekton, follow
[Migration]($source/blob/$tag/docs/operate/migration.md). Otherwise:

    helm install millrace oci://$chart --version $number --namespace tekton-pipelines --create-namespace

The image is \`$image:$number\`. To check its build provenance:

    gh attestation verify oci://$image:$number --repo $GITHUB_REPOSITORY
END
}

case ${1:-} in
  check) printf '%s\n' "$image:$number" "oci://$chart" ;;
  build | push | release) "$1" ;;
  site) make site SOURCE="$source" REF="$tag" ;;
  *) die "usage: publish.sh check|build|push|release|site" ;;
esac
