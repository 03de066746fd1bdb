# The demo's build, which takes most of its time on a new machine.

# build_image ARCHITECTURE writes the image to .build/image, and reports progress every 15 seconds.
build_image() {
  local log=.build/demo-build.log next=$((SECONDS + 15)) total
  title "Compiling Millrace (slow only the first time)"
  mkdir -p .build
  total=$(CGO_ENABLED=0 GOOS=linux GOARCH=$1 go list -deps . ./entrypoint/... | grep -c .) || true

  # This fills the build cache for make image. Collecting garbage only at a memory limit saves the compiler some CPU time.
  GOGC=off GOMEMLIMIT=1536MiB CGO_ENABLED=0 GOOS=linux GOARCH=$1 go build -v -trimpath -buildvcs=false . ./entrypoint/... >"$log" 2>&1 &
  compiler=$!
  while kill -0 "$compiler" 2>/dev/null; do
    sleep 0.2
    if [ "$SECONDS" -ge "$next" ]; then
      say "compiled $(grep -c . "$log") of at most $total packages"
      next=$((SECONDS + 15))
    fi
  done
  wait "$compiler" || { tail -n 20 "$log"; die "compiling failed; the whole output is in $log"; }
  compiler=''

  say "linking the programs and packing the image"
  make image PLATFORM="linux/$1" >"$log" 2>&1 || { cat "$log"; die "make image failed"; }
}
