#!/usr/bin/env bash
# Creates the namespace in which Pipelines-as-Code checks one git repository. To change a value, run the script again.
# It reads NAMESPACE, REPOSITORY, GIT_SERVER and GIT_TOKEN. For build caches, it also reads CACHES, REGISTRY_USER and REGISTRY_PASSWORD.
# page: docs/guides/pull-requests.md
set -eu
: "${NAMESPACE:?set it to the name of the new namespace}" "${REPOSITORY:?set it to the URL of the git repository}"
: "${GIT_SERVER:?set it to gitea, github or gitlab}"
[ -z "${CACHES:-}" ] || : "${REGISTRY_USER:?set it, or unset CACHES}" "${REGISTRY_PASSWORD:?set it, or unset CACHES}"
case $REPOSITORY in http*://*) ;; *) echo 'REPOSITORY must start with https://'; exit 1 ;; esac
REPOSITORY=${REPOSITORY%/} CACHES=${CACHES:-}
CACHES=${CACHES#*://}
case $GIT_SERVER in
  gitea) SERVER_URL=${REPOSITORY%/*/*} ;;
  *) SERVER_URL=$(echo "$REPOSITORY" | cut -d/ -f1-3) ;;
esac
[ "$GIT_SERVER" = github ] || : "${GIT_TOKEN:?set it to a token for the repository}"
WEBHOOK_SECRET=$(kubectl -n "$NAMESPACE" get secret git-server --ignore-not-found \
  -o go-template='{{index .data "webhook.secret" | base64decode}}')
WEBHOOK_SECRET=${WEBHOOK_SECRET:-$(openssl rand -hex 20)}

kubectl apply --server-side -f - <<EOF
apiVersion: v1
kind: Namespace
metadata:
  name: "$NAMESPACE"
  labels: {pod-security.kubernetes.io/enforce: restricted}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: tekton-pruner-namespace-spec
  namespace: "$NAMESPACE"
  labels: {app.kubernetes.io/part-of: tekton-pruner, pruner.tekton.dev/config-type: namespace}
data:
  ns-config: "ttlSecondsAfterFinished: 604800"
EOF

[ -z "$CACHES" ] || kubectl apply --server-side -f - <<EOF
apiVersion: v1
kind: Secret
metadata:
  name: registry
  namespace: "$NAMESPACE"
  annotations: {tekton.dev/docker-0: "${CACHES%%/*}"}
type: kubernetes.io/basic-auth
stringData:
  username: '$REGISTRY_USER'
  password: |-
    $REGISTRY_PASSWORD
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: default
  namespace: "$NAMESPACE"
  annotations: {millrace.dev/cache-repository: "$CACHES"}
secrets: [{name: registry}]
EOF

kubectl apply --server-side -f - <<EOF
apiVersion: v1
kind: Secret
metadata: {name: git-server, namespace: "$NAMESPACE"}
stringData: {provider.token: "${GIT_TOKEN:-}", webhook.secret: "$WEBHOOK_SECRET"}
---
apiVersion: pipelinesascode.tekton.dev/v1alpha1
kind: Repository
metadata: {name: app, namespace: "$NAMESPACE"}
spec:
  url: "${REPOSITORY%.git}"
  git_provider:
    type: "$GIT_SERVER"
    url: "$SERVER_URL"
    secret: {name: git-server}
    webhook_secret: {name: git-server}
EOF

kubectl config set-context --current --namespace "$NAMESPACE"
echo "The webhook secret is $WEBHOOK_SECRET"
