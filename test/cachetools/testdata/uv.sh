. "${0%/*}/pip.sh"
export UV_DEFAULT_INDEX=$URL UV_PYTHON_DOWNLOADS=never

version() { uv --version; }

use_library() {
  put pyproject.toml $'[project]\nname = "app"\nversion = "1"\ndependencies = ["'"$1"'"]'
  uv sync
}

new_version() {
  release "1.$V" "$V"
  use_library lib
  expect .venv/bin/python -m lib
}

replaced_release() {
  release 1.1 "$V"
  use_library lib==1.1
  expect .venv/bin/python -m lib
}

# The first commit repairs an installed file in place, and the second has lost the repair.
edited_package() {
  release 1.1 2
  use_library lib
  [ "$V" = 2 ] || printf 'print(1)' >"$(echo .venv/lib/*/site-packages/lib.py | cut -d' ' -f1)"
  expect .venv/bin/python -m lib
}
