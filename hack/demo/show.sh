# What the demo prints after the example has run.

# show_run uses the millrace command in the controller's image, so that it does not have to be compiled for this machine.
show_run() {
  title "millrace describe ${run#*/} -n $namespace"
  kubectl -n tekton-pipelines exec deployment/millrace-controller -- /millrace describe "${run#*/}" -n "$namespace" ||
    kubectl -n "$namespace" get pipelineruns,taskruns # the user may not exec, or the installed release has no such command
}

# show_metrics needs a timeout, because Millrace's NetworkPolicy drops the API server's packets if they come from another node.
show_metrics() {
  local metrics path=/api/v1/namespaces/tekton-pipelines/services/millrace-controller:metrics/proxy/metrics
  title "The controller's work queues and caches, from its metrics"
  if ! metrics=$(kubectl get --request-timeout=5s --raw "$path" 2>/dev/null); then
    echo "Skipped: cannot read the metrics through the API server's proxy, which a NetworkPolicy or RBAC may block."
    echo 'To read them with kubectl port-forward, see docs/operate/monitoring.md.'
    return
  fi
  echo "$metrics" | awk '
    function label(name) { match($0, name "=\"[^\"]*"); return substr($0, RSTART + length(name) + 2, RLENGTH - length(name) - 2) }
    /^workqueue_depth\{/ { name = label("name"); if (!(name in depth)) queues[++q] = name; depth[name] += $2 }
    /^informer_store_objects\{/ { name = label("resource"); if (!(name in objects)) caches[++c] = name; objects[name] += $2 }
    /^informer_store_bytes\{/ { bytes[label("resource")] += $2 }
    END {
      printf "%-24s %7s\n", "QUEUE", "DEPTH"
      for (i = 1; i <= q; i++) printf "%-24s %7d\n", queues[i], depth[queues[i]]
      printf "\n%-24s %7s %9s\n", "CACHE", "OBJECTS", "SIZE"
      for (i = 1; i <= c; i++) {
        name = caches[i]
        if (objects[name] && !index(name, "/")) # a name with a slash is a cache for one object
          printf "%-24s %7d %5.1f KiB\n", name, objects[name], bytes[name] / 1024
      }
    }'
}

suggest() { printf '  %-45s # %s\n' "$1" "$2"; }

show_next_steps() {
  title "What to try next"
  if [ "${KEEP:-}" = 1 ] || ! cleaned_up_millrace; then
    [ -n "$theirs" ] || suggest "eval \"\$(${NAME:+NAME=$NAME }devcluster/env.sh)\"" 'point kubectl at the cluster'
    suggest 'go install .' 'install the millrace command'
    suggest 'millrace run -f examples/ci.yaml' 'run a Pipeline and follow its logs'
  else
    suggest 'KEEP=1 make demo' 'keep Millrace running, to run your own pipelines'
  fi
  suggest 'make learn' 'build an informer like the one in Millrace'
  echo
  echo 'The tutorial is docs/use/getting-started.md, and examples/README.md lists more pipelines.'
}

# cleaned_up_millrace succeeds if the demo's cleanup removes the cluster or the installation.
cleaned_up_millrace() { [[ " ${undo[*]:-} " =~ \ (end_cluster|uninstall_millrace)\  ]]; }
