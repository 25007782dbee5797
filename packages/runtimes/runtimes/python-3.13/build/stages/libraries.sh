# Compression and SQLite.
library() { # NAME OPTIONS AND SOURCES…
  name=$1
  shift
  $CC -O2 -DNDEBUG -c "$@"
  $AR rcsD "$SYSROOT/lib/wasm64-wasi/lib$name.a" ./*.o
}

cd "$work/zlib"
library z adler32.c compress.c crc32.c deflate.c inf*.c trees.c uncompr.c zutil.c
cp zlib.h zconf.h "$SYSROOT/include"

cd "$work/bzip2"
library bz2 blocksort.c bzlib.c compress.c crctable.c decompress.c huffman.c randtable.c
cp bzlib.h "$SYSROOT/include"

cd "$work/xz"
CFLAGS=-O2 ./configure --quiet --host=wasm64-unknown-wasi --prefix="$SYSROOT" --libdir="$SYSROOT/lib/wasm64-wasi" \
  --disable-shared --disable-threads --disable-nls
make -C src/liblzma install > /dev/null

cd "$work/sqlite3"
CC=clang-19 ./configure --quiet --disable-tcl
make sqlite3.c > /dev/null
library sqlite3 -Os -DSQLITE_DEFAULT_UNIX_VFS='"unix-none"' -DSQLITE_TEMP_STORE=3 -DSQLITE_OMIT_WAL \
  -DSQLITE_ENABLE_MATH_FUNCTIONS sqlite3.c
cp sqlite3.h "$SYSROOT/include"
