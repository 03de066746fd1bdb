export PIP_CONFIG_FILE=/dev/null PIP_INDEX_URL=$URL PIP_TRUSTED_HOST=127.0.0.1 PIP_DISABLE_PIP_VERSION_CHECK=1 PIP_ROOT_USER_ACTION=ignore

version() { pip --version; }

# wheel FILE NAME VERSION VALUE
wheel() {
  local info=$2-$3.dist-info
  pack "$1" "$2.py=print($4)" "$info/RECORD=" "$info/METADATA=$(printf 'Metadata-Version: 2.1\nName: %s\nVersion: %s' "$2" "$3")" \
    "$info/WHEEL=$(printf 'Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any')"
}

release() {
  local file=lib-$1-py3-none-any.whl
  wheel "$REPO/$file" lib "$1" "$2"
  put "$REPO/lib/index.html" "<!DOCTYPE html><a href=\"/$file#sha256=$(sum sha256 "$REPO/$file")\">$file</a>"
}

new_version() {
  release "1.$V" "$V"
  pip install --target site lib
  expect python3 site/lib.py
}

replaced_release() {
  release 1.1 "$V"
  pip install --target site lib==1.1
  expect python3 site/lib.py
}

# The project builds its own source distribution, and tests that. The build backend only copies a wheel.
source_archive() {
  release 1.1 1
  wheel app-1.0/app-1.0-py3-none-any.whl app 1.0 "$V"
  put app-1.0/pyproject.toml $'[build-system]\nrequires = []\nbuild-backend = "backend"\nbackend-path = ["."]'
  put app-1.0/backend.py 'import os, shutil
def build_wheel(to, *args, **options): return os.path.basename(shutil.copy("app-1.0-py3-none-any.whl", to))'
  tar czf app-1.0.tar.gz app-1.0
  pip install --no-build-isolation --target site lib "app @ file://$PWD/app-1.0.tar.gz"
  expect python3 site/app.py
}

reuse() { replaced_release; }
