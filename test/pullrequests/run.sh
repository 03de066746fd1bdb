#!/usr/bin/env bash
# make e2e WHAT=pull-requests: starts Gitea, and runs this directory's tests with the given go test flags.
# The devcluster NAME must run Millrace and Pipelines-as-Code 0.54 or later. The approval tests also need manual-approval-gate.
# The script turns on Millrace's alpha fields, cleanup and registry mirror, and overwrites require-mask-secrets and workspace-plain-http.
# It gives Pipelines-as-Code the guide's settings and a GitHub App, and makes it trust only the stand-in for GitHub. It undoes none of this.
# MILLRACE names a command that is already built. TKN names the program tkn, if it is not on the PATH.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. test/e2e/lib.sh
eval "$(devcluster/env.sh)"
for deployment in tekton-pipelines/millrace-controller pipelines-as-code/pipelines-as-code-{controller,watcher}; do
  kubectl -n "${deployment%/*}" rollout status "deployment/${deployment#*/}" --timeout=2m >/dev/null ||
    die "$deployment is not ready; set NAME to a running devcluster with Millrace and Pipelines-as-Code"
done

system() { kubectl -n tekton-pipelines "$@" >/dev/null; }
ensure_configmap() { system get configmap "$1" 2>/dev/null || system create configmap "$@"; }
ensure_configmap feature-flags
system patch configmap feature-flags --patch '{"data": {"enable-api-fields": "alpha", "require-mask-secrets": "masked-*"}}'
ensure_configmap config-defaults
system patch configmap config-defaults --patch '{"data": {"workspace-plain-http": "10.99.0.1"}}'
ensure_configmap tekton-pruner-default-spec --from-literal='global-config=enforcedConfigLevel: resource'
system auth can-i delete pipelineruns.tekton.dev -A --as system:serviceaccount:tekton-pipelines:millrace-controller ||
  system patch clusterrole millrace-controller --type json --patch-file manifests/components/pruning/rbac.yaml
system set env deployment/millrace-controller PRUNE_INTERVAL=5s REGISTRY_MIRROR=http://10.99.0.1:5000
system rollout status deployment/millrace-controller --timeout=5m

dir=$(mktemp -d) port=3900

# from_guide TEXT runs the guide's kubectl command that contains TEXT.
from_guide() {
  local command
  command=$(sed ':join; /\\$/ {N; s/\\\n//; b join}' docs/guides/pull-requests.md | grep "^kubectl .*$1")
  eval "$command" >/dev/null
}
pac() { kubectl -n pipelines-as-code "$@" >/dev/null; }
from_guide error-log-snippet-number-of-lines
from_guide tekton-dashboard-url
pac patch configmap pipelines-as-code --patch "{\"data\": {\"trusted-provider-hostnames\": \"$(seq -s, -f 10.99.0.1:%g 3901 3908)\"}}"
if ! pac get secret github-stand-in 2>/dev/null; then
  openssl req -x509 -newkey rsa:2048 -noenc -days 3650 -subj /CN=github -addext subjectAltName=IP:10.99.0.1 -keyout "$dir/key" -out "$dir/cert" 2>/dev/null
  APP_ID=1 APP_KEY_FILE=$dir/key APP_WEBHOOK_SECRET=app-secret from_guide pipelines-as-code-secret
  pac create secret tls github-stand-in --key "$dir/key" --cert "$dir/cert"
fi
for part in controller watcher; do
  old=$(kubectl -n pipelines-as-code get pods -l app=pipelines-as-code-$part -o jsonpath='{.items[?(@.spec.volumes[0].name!="github")].metadata.name}')
  pac patch deployment pipelines-as-code-$part --patch "
    spec: {template: {spec: {volumes: [{name: github, secret: {secretName: github-stand-in}}], containers: [{name: pac-$part,
      env: [{name: SSL_CERT_FILE, value: /github/tls.crt}], volumeMounts: [{name: github, mountPath: /github}]}]}}}"
  pac rollout status deployment/pipelines-as-code-$part --timeout=5m
  [ -z "$old" ] || pac wait --for=delete "pod/$old" --timeout=2m
done

test/pullrequests/gitea.sh "$dir" $port >"$dir/gitea.log" 2>&1 &
gitea=$!
trap '[ $? = 0 ] || tail "$dir/gitea.log"; kill $gitea && wait $gitea || true; rm -rf "$dir"' EXIT
if [ -z "${MILLRACE:-}" ]; then
  export MILLRACE=$dir/millrace
  go build -o "$MILLRACE" .
fi
GITEA_URL=http://10.99.0.1:$port go test -count=1 -timeout 1h -parallel 4 -tags e2e -v ./test/pullrequests "$@"
