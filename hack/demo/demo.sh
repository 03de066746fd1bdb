#!/usr/bin/env bash
# make demo: installs Millrace on a cluster, runs an example and shows the outcome. It uses the current context if that
# is kind or minikube, or if KUBECONFIG is set. Otherwise, or with the argument "devcluster", it starts a cluster.
#   KEEP=1      leave everything running
#   IMAGE=NAME  the image to install; needed with KUBECONFIG, except for kind and minikube
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. test/e2e/lib.sh
. hack/demo/build.sh
. hack/demo/laptop.sh
. hack/demo/show.sh

theirs=''  # set if the cluster is the user's
context='' # its kubectl context
namespace=millrace-demo
settings=()
undo=() # cleanup functions, newest first

# kubectl stays with the context that the demo started with, even if the user switches to another meanwhile.
kubectl() { command kubectl ${context:+"--context=$context"} "$@"; }

# on_exit FUNCTION registers the cleanup for something that is about to be created.
on_exit() {
  [[ " ${undo[*]:-} " == *" end_cluster "* ]] || undo=("$1" ${undo[@]+"${undo[@]}"}) # deleting the cluster deletes everything in it
}
end_cluster() { devcluster/down.sh; }
remove_namespace() { kubectl delete namespace "$namespace" --ignore-not-found --timeout=60s >/dev/null; }
remove_example() {
  kubectl -n "$namespace" delete pipeline/greet-all --ignore-not-found >/dev/null
  [ -z "${run:-}" ] || kubectl -n "$namespace" delete "$run" --ignore-not-found --timeout=60s >/dev/null
}

on_laptop_cluster() {
  theirs=yes image=${IMAGE:-}
  title "The $tool cluster $cluster (to start a temporary cluster instead: make demo WHAT=devcluster)"
  [ "$tool" = kind ] || settings=(ENTRYPOINT_MODE=init-container) # works with each of minikube's container runtimes
  if installed && [[ $(installed_image) != "$demo_repository":* ]]; then return; fi
  installed || require_no_tekton # before the slow build
  [ -z "$image" ] || return 0
  load_into_laptop_cluster
}

on_their_cluster() {
  theirs=yes
  [ -n "${IMAGE:-}" ] || die "KUBECONFIG is set: IMAGE= must name an image of Millrace that this cluster can pull.
To push one:   make push IMAGE=REGISTRY/millrace:TAG
Then:          make demo IMAGE=REGISTRY/millrace:TAG"
  type -P kubectl >/dev/null ||
    die "kubectl is not on the PATH (make -C devcluster build builds devcluster/.build/bin/kubectl)"
  kubectl version --request-timeout=10s >/dev/null || die "cannot reach the cluster in KUBECONFIG=$KUBECONFIG; unset KUBECONFIG to start a local cluster"
  image=$IMAGE
}

on_our_cluster() {
  [ "$(uname) $(id -u)" = "Linux 0" ] ||
    die "starting a cluster needs root on Linux; without it, install kubectl, run 'kind create cluster' or 'minikube start', and try again"
  context=''
  title "A Kubernetes cluster on this machine"
  devcluster/status.sh >/dev/null || on_exit end_cluster # also remove a cluster that was only partly running
  go list -deps . ./entrypoint/... >/dev/null 2>&1 & # downloads Millrace's modules meanwhile
  BINARIES=${BINARIES:-auto} devcluster/up.sh
  eval "$(devcluster/env.sh)"
  build_image "$(go env GOARCH)"
  image=$(devcluster/load-image.sh .build/image)
  settings=(REGISTRY_MIRROR=http://10.99.0.1:5000) # the cluster's image server replaces every registry
}

clean_up() {
  local status=$? each
  trap - EXIT
  trap '' INT TERM HUP # a second Ctrl-C must not interrupt the cleanup
  case $status in
    0) ;;
    129 | 130 | 143) title "Interrupted" ;;
    *) title "${red}The demo failed (exit $status): see above.${plain}" ;;
  esac
  [ -z "${compiler:-}" ] || kill "$compiler" 2>/dev/null || true # a background process ignores Ctrl-C
  if [ ${#undo[@]} = 0 ]; then
    :
  elif [ "${KEEP:-}" = 1 ]; then
    title "Left running (KEEP=1)"
    [ -n "$theirs" ] || echo "To stop the cluster: ${NAME:+NAME=$NAME }make cluster WHAT=down"
  else
    title "Cleaning up"
    for each in "${undo[@]}"; do "$each" || say "cleanup step failed: ${each//_/ }"; done
    say "done"
  fi
  [ "$status" != 0 ] || show_next_steps
  exit "$status"
}

installed() { kubectl -n tekton-pipelines get deployment millrace-controller >/dev/null 2>&1; }
installed_image() { kubectl -n tekton-pipelines get deployment millrace-controller -o jsonpath='{.spec.template.spec.containers[0].image}'; }

# require_no_tekton fails if Tekton is installed, because the demo's cleanup would delete its Tasks and runs.
require_no_tekton() {
  local there
  there=$(kubectl get --ignore-not-found -o name namespace/tekton-pipelines crd/tasks.tekton.dev crd/taskruns.tekton.dev)
  [ -z "$there" ] || die "Millrace is not installed, but these objects already exist:
$there
The demo would overwrite and then delete them. Use another cluster or, if they are unused, delete them together with all
Tasks and TaskRuns, as docs/operate/install.md describes under \"Delete the data\"."
}

install() {
  title "Installing CRDs and the controller from manifests/"
  if [ -n "$theirs" ] && installed && [[ $(installed_image) != "$demo_repository":* ]]; then # an earlier demo's is updated
    say "Millrace is already installed; using that installation"
    return
  fi
  installed || { require_no_tekton && on_exit uninstall_millrace; }
  install_millrace "$image" ${settings[@]+"${settings[@]}"}
  say "the controller is ready"
}

run_example() {
  title "A Pipeline with a shared workspace, results, a matrix and finally: examples/pipeline.yaml"
  if kubectl get namespace "$namespace" >/dev/null 2>&1; then
    on_exit remove_example
    kubectl -n "$namespace" delete pipeline/greet-all --ignore-not-found >/dev/null
  else
    on_exit remove_namespace
    kubectl create namespace "$namespace" >/dev/null
  fi
  run=$(kubectl -n "$namespace" create -f examples/pipeline.yaml -o name | grep '^pipelinerun')
  say "created $run"
  local state='' now
  for _ in $(seq 600); do
    now=$(kubectl -n "$namespace" get "$run" -o jsonpath='{range .status.conditions[0]}{.status} {.reason}: {.message}{end}')
    if [ "$now" != "$state" ]; then
      state=$now now=${now#* }
      say "${now%: }"
    fi
    case $state in
      True*) return 0 ;;
      False*) show_run && die "the example failed" ;;
    esac
    sleep 0.2
  done
  die "the example did not complete in two minutes; its workspace needs a default StorageClass"
}

trap clean_up EXIT
context=$(kubectl config current-context 2>/dev/null) || true
if [ "${1:-}" = devcluster ]; then
  on_our_cluster
elif find_laptop_cluster; then
  on_laptop_cluster
elif [ -n "${KUBECONFIG:-}" ]; then
  on_their_cluster
else
  on_our_cluster
fi
install
run_example
show_run
show_metrics
