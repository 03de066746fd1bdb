#!/usr/bin/env bash
# Prints the path of Helm 4: HELM, the one on the PATH, or conda-forge's, which it installs into .build/helm.
# It ignores a Helm 3 on the PATH, such as that of GitHub's runners, because the manual's commands need Helm 4.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

if [ -n "${HELM:-}" ]; then
  type -P "$HELM" || { echo "HELM=$HELM is not a program; unset it, or set it to the path of helm" >&2; exit 1; }
elif [[ $(helm version --short 2>/dev/null) == v4.* ]]; then
  type -P helm
elif ! type -P "$PWD/.build/helm/bin/helm"; then
  client=$(type -P micromamba || type -P mamba || type -P conda) || { echo "Helm 4 is missing; install it or micromamba" >&2; exit 1; }
  "$client" create --quiet --yes --prefix "$PWD/.build/helm" --override-channels --channel conda-forge 'kubernetes-helm=4' >&2
  echo "$PWD/.build/helm/bin/helm"
fi
