# Functions that let the demo use a kind or minikube cluster. They need no root, and only what macOS has: bash 3.2 and BSD tools.

demo_repository=localhost/millrace-demo

first_node() { kubectl get nodes --request-timeout=10s -o jsonpath="{.items[0].$1}"; }

# find_laptop_cluster sets tool and cluster if the current context is a running cluster of kind or minikube. It contacts
# the API server only if one of them wrote the kubeconfig entry, and then requires the nodes to confirm the name.
find_laptop_cluster() {
  local entry provider_id
  entry=$(kubectl config view --minify -o jsonpath='{.contexts[0].context.cluster} {.contexts[0].context.extensions[*].extension.provider}' 2>/dev/null) ||
    return 1
  case $entry in
    *' '*minikube.sigs.k8s.io*)
      tool=minikube cluster=${entry%% *}
      [ "$(first_node 'metadata.labels.minikube\.k8s\.io/name' 2>/dev/null)" != "$cluster" ] || return 0
      ;;
    kind-*)
      entry=${entry%% *}
      tool=kind cluster=${entry#kind-}
      provider_id=$(first_node spec.providerID 2>/dev/null) || true
      case $provider_id in
        kind://podman/"$cluster"/*) export KIND_EXPERIMENTAL_PROVIDER=podman && return 0 ;; # kind would prefer Docker
        kind://*/"$cluster"/*) return 0 ;;
      esac
      ;;
    *) return 1 ;;
  esac
  say "the current context is not a running $tool cluster named $cluster"
  return 1
}

# load_into_laptop_cluster builds the image, loads it into the nodes and sets image. Pods do not pull it, because its
# tag is not "latest". The tag changes with the content, so a changed image causes a rollout.
load_into_laptop_cluster() {
  local archive=$PWD/.build/image.tar architecture
  command -v "$tool" >/dev/null || die "$tool is not on the PATH, so the image cannot be loaded; install $tool, or set IMAGE to an image in a registry"
  architecture=$(first_node status.nodeInfo.architecture)
  build_image "$architecture"
  image=$(go -C internal/image run . archive "$PWD/.build/image" "$archive" "$demo_repository")
  say "loading $image"
  if [ "$tool" = kind ]; then
    kind load image-archive "$archive" --name "$cluster"
  else
    minikube image load "$archive" --profile "$cluster"
    # minikube exits with 0 even if no node received the image.
    [[ $(minikube image ls --profile "$cluster") == *"$image"* ]] ||
      die "minikube did not load the image; to see why, run: minikube image load $archive --profile $cluster --alsologtostderr"
  fi
}
