export GOPROXY=$URL GOSUMDB=off GOTOOLCHAIN=local

go telemetry off 2>/dev/null || true # it needs a HOME

version() { go version; }

# project starts a module. To save time, an empty build cache gets the compiled standard library, and nothing else.
project() {
  [ -d "$SHARED/std" ] || GOCACHE=$SHARED/std go build testing testing/internal/testdeps os/exec runtime/cgo
  local cache=${GOCACHE:-$HOME/.cache/go-build}
  mkdir -p "$cache"
  [ -n "$(ls "$cache")" ] || cp -r "$SHARED/std/." "$cache"
  go mod init example.test/app
}

release() {
  local at=$REPO/example.test/lib/@v
  pack "$at/$1.zip" "example.test/lib@$1/lib.go=package lib; const V = $2"
  put "$at/$1.mod" 'module example.test/lib'
  put "$at/$1.info" "{\"Version\": \"$1\"}"
  echo "$1" >>"$at/list"
}

use_library() {
  put main.go 'package main; import ("fmt"; "example.test/lib"); func main() { fmt.Print(lib.V) }'
  go get example.test/lib@latest
  expect go run .
}

child_process() {
  project
  put app/value "$V"
  put e2e/e_test.go 'package e2e
import ("os/exec"; "testing")
func TestValue(t *testing.T) {
  if out, _ := exec.Command("cat", "../app/value").Output(); string(out) != "1\n" { t.Fatalf("got %s", out) }
}'
  GOFLAGS=-vet=off go test ./... # a script or Makefile may replace GOFLAGS
}

new_version() {
  project
  for v in $(seq "$V"); do release "v1.0.$v" "$v"; done
  use_library
}

replaced_release() {
  project
  release v1.0.1 "$V"
  use_library
}

c_header() {
  project
  release v1.0.1 1
  put include/value.h "#define VALUE $V"
  put main.go 'package main
// #include "include/value.h"
import "C"
import ("fmt"; "example.test/lib")
func main() { fmt.Print(C.VALUE * lib.V) }'
  go get example.test/lib@latest
  expect go run .
}

assembly_header() {
  project
  release v1.0.1 1
  put include/value.h "#define VALUE $V"
  put value.s '#include "include/value.h"
DATA ·value(SB)/8, $VALUE
GLOBL ·value(SB), 16, $8'
  put main.go 'package main; import ("fmt"; "example.test/lib"); var value int64; func main() { fmt.Print(value * lib.V) }'
  go get example.test/lib@latest
  expect go run .
}

c_library() {
  project
  put lib/value.c "int value(void) { return $V; }"
  (cd lib && gcc -c value.c && ar rcs libvalue.a value.o)
  put main.go 'package main
// #cgo LDFLAGS: ${SRCDIR}/lib/libvalue.a
// int value(void);
import "C"
import "fmt"
func main() { fmt.Print(C.value()) }'
  expect go run .
}

build_constraint() {
  project
  put main.go 'package main; import "fmt"; var value = 1; func main() { fmt.Print(value) }'
  put two.go "//go:build $([ "$V" = 1 ] && echo plan9 || echo linux)

package main; func init() { value = 2 }"
  rm -f README && touch -d 2020-01-01 go.mod # Go does not index a directory with a new file
  expect go run .
}

# reuse must not compile the standard library if WARM is true, although that has assembly and C files.
reuse() {
  project
  release v1.0.1 1
  put main.go 'package main; import ("fmt"; _ "runtime/cgo"; "example.test/lib"); func main() { fmt.Print(lib.V) }'
  go get example.test/lib@latest
  go build -v -o app . 2>compiled
  expect ./app
  ! $WARM || ! grep -v ^example.test/ compiled
}
