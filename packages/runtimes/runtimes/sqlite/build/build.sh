#!/bin/sh
# Builds SQLite for the sandbox from Debian's sources, the same bytes each time: build.sh [FOLDER]. It needs tcl and patch too.
. "$(dirname "$0")/../../../scripts/begin.sh"

sources sqlite3
cd sqlite3-3.40.1
CC=clang-14 ./configure --disable-tcl > /dev/null
make CC=clang-14 sqlite3.c shell.c > /dev/null
patch --quiet -p1 < "$here/hooks.patch"

for file in sqlite3.c "$here/main.c"; do
  $CC -O2 -DNDEBUG -D_GNU_SOURCE -D_WASI_EMULATED_GETPID -D_WASI_EMULATED_SIGNAL -D_WASI_EMULATED_PROCESS_CLOCKS -I. \
    -include "$here/../../python/build/sqlite-files.h" -DSQLITE_DEFAULT_UNIX_VFS='"unix-none"' -DSQLITE_THREADSAFE=0 \
    -DSQLITE_TEMP_STORE=3 -DSQLITE_MAX_MMAP_SIZE=0 -DSQLITE_OMIT_WAL -DSQLITE_OMIT_LOAD_EXTENSION -DSQLITE_NOHAVE_SYSTEM \
    -DSQLITE_ENABLE_MATH_FUNCTIONS -include "$here/hooks.h" -w -c "$file"
done
$CC sqlite3.o main.o -lm -lwasi-emulated-getpid -lwasi-emulated-signal -lwasi-emulated-process-clocks -z stack-size=1048576 \
  -Wl,--stack-first -o "$work/sqlite.wasm"
cd "$work"
optimize sqlite.wasm "$here/../sqlite-3.40.1-2.wasm"
node "$here/../../../scripts/generate.ts"
