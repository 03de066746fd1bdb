export npm_config_registry=$URL npm_config_{audit,fund,update_notifier}=false

version() { printf "npm "; npm --version; }

# release VERSION VALUE publishes a package with a command that prints the value.
release() {
  local fields="\"name\": \"lib\", \"version\": \"$1\", \"bin\": {\"lib\": \"cli\"}"
  pack "$REPO/lib-$1.tgz" "package/package.json={$fields}" "package/cli=#!/bin/sh"$'\n'"echo $2"
  local dist="\"tarball\": \"$URL/lib-$1.tgz\", \"shasum\": \"$(sum sha1 "$REPO/lib-$1.tgz")\""
  put "$REPO/lib" "{\"name\": \"lib\", \"dist-tags\": {\"latest\": \"$1\"}, \"versions\": {\"$1\": {$fields, \"dist\": {$dist}}}}"
}

use_library() {
  put package.json "{\"dependencies\": {\"lib\": \"$1\"}}"
  npm install
  expect node_modules/.bin/lib
}

new_version() {
  release "1.0.$V" "$V"
  use_library ^1.0.0
}

replaced_release() {
  release 1.0.1 "$V"
  use_library 1.0.1
}

replaced_npx_command() {
  release 1.0.1 "$V"
  expect npx --yes lib@1.0.1
}

moved_tag() {
  put "$REPO/git/package.json" '{"name": "lib", "version": "1.0.0", "bin": {"lib": "cli"}}'
  put "$REPO/git/cli" "#!/bin/sh"$'\n'"echo $V"
  tag "$REPO/git"
  use_library "git+file://$REPO/git#v1"
}

prefer_offline() {
  export npm_config_prefer_offline=true
  new_version
}

wrong_url_in_lockfile() {
  release 1.0.1 1
  put package.json '{"dependencies": {"lib": "1.0.1"}}'
  npm install --package-lock-only
  [ "$V" = 1 ] || sed -i 's|/lib-1.0.1.tgz|/missing.tgz|' package-lock.json
  npm ci
}

reuse() { replaced_release; }
