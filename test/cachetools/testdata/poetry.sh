. "${0%/*}/pip.sh"
export POETRY_KEYRING_ENABLED=false POETRY_DATA_DIR=$TMPDIR/data VIRTUALENV_OVERRIDE_APP_DATA=$TMPDIR/seeds

version() { poetry --version; }

use_library() {
  put pyproject.toml "[tool.poetry]
package-mode = false
dependencies = {python = '^3.10', lib = '$1'}
source = [{name = 'test', url = '$URL'}]"
  poetry install
  expect poetry run python -m lib
}

new_version() {
  release "1.$V" "$V"
  use_library '*'
}

replaced_release() {
  release 1.1 "$V"
  use_library 1.1
}

# Without a lock file, Poetry downloads each wheel to read its dependencies.
reuse() {
  [ "$WARM" = false ] || cp "$SHARED/poetry.lock" .
  replaced_release
  [ -e "$SHARED/poetry.lock" ] || cp poetry.lock "$SHARED"
}
