#!/usr/bin/env bash
# sources.sh BUILD DIR writes a project for a benchmark to DIR/repo, and its packages to DIR/mirror.
set -euo pipefail
root=$(git rev-parse --show-toplevel)
mkdir -p "$2/repo"
cd "$2/repo"

case $1 in
  go) git -C "$root" archive HEAD | tar -x ;;
  npm)
    echo '{}' >package.json
    npm install --silent --save-exact --cache ../mirror typescript@5.6.3 esbuild@0.24.0 eslint@9.12.0 rxjs@7.8.1
    rm -r node_modules
    # npm's cache names each package by its hash, so a file server can serve it as the mirror.
    node -e 'const lock = require("./package-lock.json")
      for (const p of Object.values(lock.packages).filter(p => p.integrity))
        p.resolved = "http://MIRROR/_cacache/content-v2/sha512/" + Buffer.from(p.integrity.slice(7), "base64").toString("hex").replace(/(..)(..)/, "$1/$2/")
      fs.writeFileSync("package-lock.json", JSON.stringify(lock))'
    for file in {1..60}; do
      echo "export * as part$file from './part$file'" >>main.ts
      echo "import {filter, map, of} from 'rxjs'" >"part$file.ts"
      for n in {1..20}; do
        echo "export const f$n = (id: number) => of({id}).pipe(map(v => ({...v, n$n: $file})), filter(v => v.n$n > id))"
      done >>"part$file.ts"
    done
    ;;
  starter-npm) # a starter's last test fails unless zz/edit.txt starts with "true"
    (cd "$root" && test/e2e/testdata/builds/sources.sh npm "$2")
    npm pkg set 'scripts.test=esbuild --bundle --outfile=app.cjs main.ts && node --test'
    printf '%s\n' registry=http://MIRROR audit=false update-notifier=false >.npmrc
    echo "require('node:test')('app', () => { require('./app.cjs'); require('node:assert').match(require('fs').readFileSync('zz/edit.txt', 'utf8'), /^true/) })" >app.test.js
    ;;
  starter-go)
    printf 'module app\n\ngo 1.27\n\nrequire github.com/spf13/cobra %s\n' "$(go list -C "$root" -m -f '{{.Version}}' github.com/spf13/cobra)" >go.mod
    for package in part{1..4} zz; do
      mkdir $package
      echo "package p; import (\"net/http\"; \"github.com/spf13/cobra\"); var Mux, Command = http.NewServeMux(), cobra.Command{Use: \"$package\"}" >$package/p.go
      echo 'package p; import "testing"; func TestName(t *testing.T) { if Command.Name() == "" { t.Fail() } }' >$package/p_test.go
    done
    echo 'package p; import (_ "embed"; "testing")
//go:embed edit.txt
var edit string
func TestEdit(t *testing.T) { if edit[0] != 0x74 { t.Fail() } }' >zz/edit_test.go
    go mod tidy
    ln -s "$(go env GOMODCACHE)/cache/download" ../mirror
    ;;
  make)
    echo 'int main(void) { return 0; }' >main.c
    printf '%s\n' 'CFLAGS = -O2' 'app: $(patsubst %.c,%.o,$(wildcard *.c)); $(CC) -o $@ $^' >Makefile
    for file in {1..30}; do
      echo '#include <stdio.h>' >"part$file.c"
      for n in {1..40}; do
        echo "int f${file}_$n(int *v, int n) { int s = 0; while (n--) for (int i = 0; i < n; i++) s += v[i] % $n ? puts(\"$n\") : v[n]; return s; }"
      done >>"part$file.c"
    done
    ;;
esac
