#!/usr/bin/env bash
# make e2e WHAT=cache-tools: tests the tables of caches and of millrace init with the real build tools. It needs root, but no cluster.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. test/e2e/lib.sh

tools=$PWD/.build/cache-tools
packages='ccache=4 django flit-core gradle=9 maven=3.9 nodejs=26 pip>=26.2 poetry pytest rust uv'
if [ "$(cat "$tools/packages" 2>/dev/null)" != "$packages" ]; then
  client=$(type -P micromamba || type -P mamba || type -P conda) || die "the build tools come from conda-forge; install micromamba"
  rm -rf "$tools"
  "$client" create --quiet --yes --prefix "$tools" --override-channels --channel conda-forge $packages
  PATH=$tools/bin:$PATH npm install --global --prefix "$tools" --loglevel error pnpm@12 @yarnpkg/cli-dist@4
  PATH=$tools/bin:$PATH npm install --global --prefix "$tools/classic" --loglevel error yarn@1
  echo "$packages" >"$tools/packages"
fi
# conda-forge has no Maven plugins.
devcluster/install.sh junit4 libsurefire-java libmaven-{compiler,install,jar,resources}-plugin-java
PATH=$tools/bin:$PATH go test -count=1 -timeout 1h -tags e2e -v ./test/cachetools ./internal/cli/cmd/initrepo -run "/(${ONLY:-})"
