version() { ccache --version | sed -n 1p; }

# build COMPILER
build() {
  put main.c $'#include "value.h"\nint printf(const char *, ...);\nint main(void) { printf("%d", VALUE); }'
  put Makefile $'app: main.o\n\tgcc -o app main.o'
  make CC="ccache $1" CFLAGS='-Ifirst -Isecond'
  expect ./app
}

same_size_and_time() {
  put second/value.h "#define VALUE $V"
  build gcc
}

# The new header hides one that comes later in the search path.
new_header() {
  put first/other.h ''
  put second/value.h '#define VALUE 1'
  [ "$V" = 1 ] || put first/value.h '#define VALUE 2'
  build gcc
}

compiler_wrapper() {
  put second/value.h '#define VALUE 1'
  put compile "#!/bin/sh
case \"\$*\" in *-E*) ;; *) [ $V = 1 ] || { echo got $V >&2; exit 1; } ;; esac
exec gcc \"\$@\""
  chmod +x compile
  build ./compile
}

reuse() {
  ccache --zero-stats
  same_size_and_time
  ! $WARM || ccache --print-stats | grep -x 'preprocessed_cache_hit.1'
}
