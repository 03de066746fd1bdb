# Functions shared by the test and demo scripts. Source this file from the project's root.

# Exit with the conventional status on a signal, so that the script's EXIT trap runs.
trap 'exit 130' INT
trap 'exit 143' TERM
trap 'exit 129' HUP

t0=$SECONDS
if [ -t 1 ]; then bold=$'\e[1m' dim=$'\e[2m' red=$'\e[31m' plain=$'\e[0m'; else bold='' dim='' red='' plain=''; fi

# say TEXT prints a progress line with the elapsed minutes and seconds.
say() { printf '%s%2d:%02d%s  %s\n' "$dim" $(((SECONDS - t0) / 60)) $(((SECONDS - t0) % 60)) "$plain" "$*"; }
title() { printf '\n%s%s%s\n' "$bold" "$*" "$plain"; }
die() { printf '%s%s%s\n' "$red" "$*" "$plain" >&2; exit 1; }

# make_image builds .build/image for this machine.
make_image() { make image PLATFORM="linux/$(go env GOARCH)"; }

# kustomize_image IMAGE prints an entry for a kustomization's images list.
# The tag follows the last colon, unless that colon introduces the registry's port.
kustomize_image() {
  local name=${1%@*} which='newTag: latest'
  if [[ ${name##*/} == *:* ]]; then which="newTag: '${name##*:}'" name=${name%:*}; fi
  if [[ $1 == *@* ]]; then which="digest: '${1#*@}'"; fi # a digest overrides the tag
  echo "{name: millrace, newName: '$name', $which}"
}

kustomize_env() {
  local each
  for each in "$@"; do
    cat <<Y
{target: {kind: Deployment, name: millrace-controller}, patch: '[{"op": "add",
  "path": "/spec/template/spec/containers/0/env/-", "value": {"name": "${each%%=*}", "value": "${each#*=}"}}]'},
Y
  done
}

# install_millrace IMAGE [VARIABLE=VALUE]... applies the overlay OVERLAY (default: single) with the given image and
# controller environment. It waits until the controller is ready, and prints pods, events and logs on a timeout.
install_millrace() {
  local dir=.build/install
  mkdir -p "$dir"
  cat >"$dir/kustomization.yaml" <<Y
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../../manifests/overlays/${OVERLAY:-single}]
images: [$(kustomize_image "$1")]
patches: [$(kustomize_env "${@:2}")]
Y
  kubectl apply -k "$dir" >"$dir/applied"
  say "applied $(grep -c . "$dir/applied") objects; waiting up to five minutes for the controller"
  if ! kubectl -n tekton-pipelines rollout status deployment/millrace-controller --timeout=300s >/dev/null; then
    kubectl -n tekton-pipelines get pods -o wide
    kubectl -n tekton-pipelines get events --sort-by=.lastTimestamp | tail -n 20
    kubectl -n tekton-pipelines logs deployment/millrace-controller --tail=50 || true
    die "the controller did not become ready"
  fi
}

# uninstall_millrace also deletes every Task and run, as "Delete the data" in docs/operate/install.md does.
uninstall_millrace() {
  kubectl annotate crds,namespaces -l app.kubernetes.io/part-of=millrace --overwrite millrace.dev/allow-deletion=true
  kubectl get validatingadmissionpolicies,validatingadmissionpolicybindings -l app.kubernetes.io/part-of=millrace-data -o name |
    xargs -I@ kubectl patch @ --type=merge -p '{"metadata":{"finalizers":null}}'
  kubectl delete --ignore-not-found -k .build/install --timeout=60s
} >/dev/null

# unpack_registry exports DOCKER_REGISTRY, the path of Debian's registry. Installing the package would start it on this machine.
unpack_registry() {
  if [ ! -d .build/docker-registry ]; then
    (cd .build && { apt-get -qq download docker-registry || { apt-get -qq update && apt-get -qq download docker-registry; }; } &&
      dpkg -x docker-registry_*.deb docker-registry && rm docker-registry_*.deb)
  fi
  export DOCKER_REGISTRY=$PWD/.build/docker-registry/usr/bin/docker-registry
}

# trust_test_registry creates the CA in the file REGISTRY_CA, and makes the controller trust it. The controller reads its CAs when it starts.
# The ConfigMap also gets what users paste: public roots and the key.
trust_test_registry() {
  if [ ! -s "$REGISTRY_CA" ]; then
    openssl req -x509 -newkey rsa:2048 -noenc -days 3650 -subj /CN=test -keyout - -out - >"$REGISTRY_CA" 2>/dev/null
  fi
  kubectl create namespace tekton-pipelines --dry-run=client -o yaml | kubectl apply -f -
  kubectl -n tekton-pipelines create configmap config-registry-cert --dry-run=client -o yaml \
    --from-file=cert=<(cat /etc/ssl/certs/ca-certificates.crt "$REGISTRY_CA") | kubectl apply --server-side -f -
}

# build_test_programs builds the tests that need a cluster, and the programs that they run, into the directory PROGRAMS.
build_test_programs() {
  rm -rf "$PROGRAMS"
  go test -c -ldflags='-s -w' -tags e2e -o "$PROGRAMS/" ./test/e2e ./test/parity
  go build -ldflags='-s -w' -o "$PROGRAMS/" . ./test/e2e/testdata/credential-helper github.com/google/go-containerregistry/cmd/crane
}

# play PACKAGE FLAG... runs the tests of test/PACKAGE in their directory, as go test does. Some send Ctrl-C, which a shell's background job would ignore.
play() { (cd "test/$1" && exec env --default-signal=INT,HUP "$PROGRAMS/$1.test" -test.timeout 2h -test.v "${@:2}"); }

# base_commit prints the commit to compare with: BASE, or the merge base with main, or on main with origin/main.
base_commit() {
  local branches
  branches=$(git for-each-ref --format='%(refname)' refs/heads/main 'refs/remotes/*/main' | grep -vxF "$(git symbolic-ref -q HEAD)") || branches=HEAD
  git rev-parse --short --verify --quiet "${BASE:-$(git merge-base HEAD $branches)}^{commit}" || die "cannot find the commit to compare with; set BASE to a commit"
}

# changed_files COMMIT prints the files that differ from the commit, including uncommitted and untracked ones.
changed_files() { { git diff -z --name-only --no-renames "$1" -- && git ls-files -z --others --exclude-standard; } | tr '\0' '\n'; }
