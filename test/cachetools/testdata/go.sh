export GOPATH=$ROOT/go GOPROXY=$URL GOSUMDB=off GOTOOLCHAIN=local

version() { go version; }

# project starts a module. To save time, an empty build cache gets the compiled standard library, and nothing else.
project() {
  go telemetry off
  [ -d "$SHARED/std" ] || GOCACHE=$SHARED/std go build testing testing/internal/testdeps os/exec runtime/cgo
  mkdir -p ~/.cache/go-build
  [ -n "$(ls ~/.cache/go-build)" ] || cp -r "$SHARED/std/." ~/.cache/go-build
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
  go test -vet=off $ARGS ./...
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
