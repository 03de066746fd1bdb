# Each other script has one function for each edit. The function publishes the dependencies, writes the sources and builds them.
#   V      1 before the edit, and 2 after it. With 2, the build must fail.
#   REPO   an empty directory, which is served at URL
#   WARM   true if caches were restored
# The function reuse builds a project with a dependency. If WARM is true, it must download no package.
set -eu

# put FILE TEXT writes a file. All files have the same time, so that an edit changes neither size nor time.
put() {
  mkdir -p "$(dirname "$1")"
  printf '%s\n' "$2" >"$1"
  touch -d 2020-01-01 "$1"
}

# pack ARCHIVE NAME=TEXT... writes a reproducible archive. It is a ZIP file if its name ends in .zip or .whl.
pack() {
  mkdir -p "$(dirname "$1")"
  python3 - "$@" <<'END'
import gzip, io, sys, tarfile, zipfile
name, files = sys.argv[1], [arg.split("=", 1) for arg in sys.argv[2:]]
if name.endswith((".zip", ".whl")):
    with zipfile.ZipFile(name, "w") as out:
        for path, text in files:
            out.writestr(zipfile.ZipInfo(path), text)
else:
    with gzip.GzipFile(name, "w", mtime=0) as stream, tarfile.open(fileobj=stream, mode="w") as out:
        for path, text in files:
            info = tarfile.TarInfo(path)
            info.size, info.mode, info.mtime = len(text), 0o755, 1500000000
            out.addfile(info, io.BytesIO(text.encode()))
END
}

# tag DIR commits the directory to a new git repository, as v1.
tag() {
  export GIT_{AUTHOR,COMMITTER}_{NAME=test,EMAIL=test@example.test,DATE=2020-01-01T00:00:00Z}
  (cd "$1" && git init -q -b main && git add . && git commit -qm v1 && git tag v1)
}

sum() { "$1sum" "$2" | cut -d' ' -f1; }

# expect COMMAND... is the project's test: the command must print 1.
expect() {
  local got
  got=$("$@")
  [ "$got" = 1 ] || { echo "got $got"; exit 1; }
}
