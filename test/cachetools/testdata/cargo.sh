export CARGO_REGISTRIES_TEST_INDEX=sparse+$URL/

version() { cargo --version; }

manifest() { printf '[package]\nname = "%s"\nversion = "%s"\nedition = "2021"\n' "$1" "$2"; }

release() {
  local file=$REPO/crates/dep/$1/download
  pack "$file" "dep-$1/Cargo.toml=$(manifest dep "$1")" "dep-$1/src/lib.rs=pub const V: i32 = $2;"
  put "$REPO/config.json" "{\"dl\": \"$URL/crates\"}"
  put "$REPO/3/d/dep" "{\"name\": \"dep\", \"vers\": \"$1\", \"deps\": [], \"features\": {}, \"cksum\": \"$(sum sha256 "$file")\"}"
}

# project EXPRESSION [DEPENDENCY]
project() {
  put Cargo.toml "$(manifest app 1.0.0)"$'\n[dependencies]\ndep = {version = "1", registry = "test"}\n'"${2:-}"
  put src/main.rs "fn main() { print!(\"{}\", $1) }"
}

new_version() {
  release "1.0.$V" "$V"
  project dep::V
  expect cargo run
}

replaced_release() {
  release 1.0.1 "$V"
  project dep::V
  expect cargo run
}

moved_tag() {
  release 1.0.1 1
  put "$REPO/git/Cargo.toml" "$(manifest tagged 1.0.0)"
  put "$REPO/git/src/lib.rs" "pub const V: i32 = $V;"
  tag "$REPO/git"
  project tagged::V "tagged = {git = \"file://$REPO/git\", tag = \"v1\"}"
  expect cargo run
}

old_sources() {
  release 1.0.1 1
  project "$V"
  touch -d @1 Cargo.toml src/main.rs
  expect cargo run
}

# Before the edit, the build patches a dependency.
removed_patch() {
  release 1.0.1 2
  project dep::V
  cargo fetch
  [ "$V" = 2 ] || sed -i 's/= 2/= 1/' "${CARGO_HOME:-$HOME/.cargo}"/registry/src/*/dep-1.0.1/src/lib.rs
  expect cargo run
}

reuse() { replaced_release; }
