. "${0%/*}/npm.sh"
export YARN_NPM_REGISTRY_SERVER=$URL YARN_UNSAFE_HTTP_WHITELIST=127.0.0.1 YARN_NODE_LINKER=node-modules YARN_ENABLE_TELEMETRY=0 YARN_NPM_MINIMAL_AGE_GATE=0
yarn=(yarn)

version() { printf "yarn "; yarn --version; }

use_library() {
  put package.json "{\"dependencies\": {\"lib\": \"$1\"}}"
  "${yarn[@]}" install
  expect node_modules/.bin/lib
}

classic() { yarn=("$(dirname "$(command -v yarn)")/../classic/bin/yarn" --registry "$URL" --non-interactive --disable-self-update-check); }
classic_new_version() { classic && new_version; }
classic_replaced_release() { classic && replaced_release; }
