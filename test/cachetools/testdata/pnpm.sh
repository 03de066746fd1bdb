. "${0%/*}/npm.sh"
export pnpm_config_registry=$URL pnpm_config_update_notifier=false pnpm_config_minimum_release_age=0 XDG_CACHE_HOME=$TMPDIR XDG_STATE_HOME=$TMPDIR

version() { printf "pnpm "; pnpm --version; }

use_library() {
  put package.json "{\"dependencies\": {\"lib\": \"$1\"}}"
  pnpm install
  expect node_modules/.bin/lib
}

# The first commit repairs an installed file in place, and the second has lost the repair.
edited_package() {
  release 1.0.1 2
  put package.json '{"dependencies": {"lib": "1.0.1"}}'
  pnpm install
  [ "$V" = 2 ] || printf '#!/bin/sh\necho 1' >node_modules/lib/cli
  expect node_modules/.bin/lib
}
