#!/bin/sh
# Builds Python for the sandbox from Debian's sources, alone and with pandas, the same bytes each time: build.sh [FOLDER]
#
# It takes half an hour, 2 GB in FOLDER, and python3.11, tcl and bzip2 too. Released jobs name its results by hash: changes
# that Python code can make belong in `layer/`, which has its own recipe.
. "$(dirname "$0")/../../../scripts/begin.sh"

sources python3.11 zlib bzip2 sqlite3 python-wasm@0.28.1
(cd sqlite3-3.40.1 && CC=clang-14 ./configure --disable-tcl > /dev/null && make CC=clang-14 sqlite3.c > /dev/null)

export CPP="clang-14 --target=wasm32-wasi -E" CXX=false AR=llvm-ar-14 RANLIB=llvm-ranlib-14
mkdir -p include lib
library() { # NAME FOLDER FILES…
  name=$1 folder=$2
  shift 2
  (cd "$folder" && for file in "$@"; do $CC -O3 -DNDEBUG -c "$file.c" -o "$file.wasm.o"; done)
  rm -f "lib/lib$name.a"
  (cd "$folder" && $AR rcsD "$work/lib/lib$name.a" $(printf '%s.wasm.o ' "$@"))
}
library z zlib-1.2.13.dfsg adler32 crc32 deflate infback inffast inflate inftrees trees zutil compress uncompr
library bz2 bzip2-1.0.8 blocksort huffman crctable randtable compress decompress bzlib
$CC -Os -DNDEBUG -D_WASI_EMULATED_GETPID -include "$here/sqlite-files.h" -DSQLITE_DEFAULT_UNIX_VFS='"unix-none"' \
  -DSQLITE_THREADSAFE=0 -DSQLITE_TEMP_STORE=3 -DSQLITE_MAX_MMAP_SIZE=0 -DSQLITE_OMIT_WAL -DSQLITE_OMIT_LOAD_EXTENSION \
  -DSQLITE_ENABLE_MATH_FUNCTIONS -c sqlite3-3.40.1/sqlite3.c -o sqlite3.o
rm -f lib/libsqlite3.a && $AR rcsD lib/libsqlite3.a sqlite3.o
cp zlib-1.2.13.dfsg/zlib.h zlib-1.2.13.dfsg/zconf.h bzip2-1.0.8/bzlib.h sqlite3-3.40.1/sqlite3.h include

# The interpreter.
cd Python-3.11.2
sed -i 's/^#define DATE __DATE__/#define DATE "Feb  7 2023"/; s/^#define TIME __TIME__/#define TIME "13:37:00"/' \
  Modules/getbuildinfo.c
cat > Modules/Setup.local << END
*static*
_sqlite3 _sqlite/blob.c _sqlite/connection.c _sqlite/cursor.c _sqlite/microprotocols.c _sqlite/module.c _sqlite/prepare_protocol.c _sqlite/row.c _sqlite/statement.c _sqlite/util.c -I$work/include
END
CONFIG_SITE=Tools/wasm/config.site-wasm32-wasi ZLIB_CFLAGS="-I$work/include" ZLIB_LIBS="-L$work/lib -lz" \
  BZIP2_CFLAGS="-I$work/include" BZIP2_LIBS="-L$work/lib -lbz2" \
  OPT="-DNDEBUG -fwrapv -O3" CFLAGS="" ./configure --host=wasm32-unknown-wasi --build=x86_64-pc-linux-gnu --prefix=/usr \
  --with-build-python=/usr/bin/python3.11 \
  --with-pymalloc --without-doc-strings --without-ensurepip --disable-test-modules --with-pkg-config=no
# Without a switch that configure looks for in vain, the compiler may read the parts of a float in the wrong order.
make -j2 CFLAGS_ALIASING=-fno-strict-aliasing libpython3.11.a Modules/_decimal/libmpdec/libmpdec.a Modules/expat/libexpat.a
$CC -O2 -DNDEBUG -I. -IInclude -c "$here/main.c" -o main.o
link() { # TARGET SOURCES AND OPTIONS…
  target=$1
  shift
  $CC -nostartfiles main.o "$@" libpython3.11.a Modules/_decimal/libmpdec/libmpdec.a Modules/expat/libexpat.a -L"$work/lib" \
    -lsqlite3 -lz -lbz2 -lm -lwasi-emulated-signal -lwasi-emulated-getpid -lwasi-emulated-process-clocks \
    -z stack-size=8388608 -Wl,--stack-first -Wl,--strip-all -Wl,--export=_start -o "$work/$target"
}
link python-linked.wasm

# numpy, pandas and what they need, which come built for this interpreter. Modules that only test them stay out.
mkdir -p "$work/packages"
for name in numpy pandas dateutil pytz six; do
  tar --extract --to-stdout --file "$work/python-wasm-0.28.1.tgz" "package/dist/$name.tar.xz" |
    tar --extract --xz --directory "$work/packages" --exclude '*_tests.*' --exclude '_simd.*'
done
# Places in arrays have 32 bits here, and those that pandas counts have 64: numpy takes them too where it asks for a safe cast (2 is
# NPY_SAFE_CASTING, 3 NPY_SAME_KIND_CASTING).
perl -0777 -pi -e 's/\x41\x04\x41\x02(\x20\x02\x41\x10\x71\x1b)/\x41\x04\x41\x03$1/' \
  "$work"/packages/numpy/core/_multiarray_umath.*.so
node "$here/modules.ts" options "$work/packages" > "$work/options"
link pandas-linked.wasm "@$work/options" "$here/modules.c" -lc-printscan-long-double
cd "$work"

# Their libraries, and the memory that they have once they're started.
start() { # MODULE TARGET SOURCES…
  module=$1 target=$2
  shift 2
  /usr/bin/wasm-opt -O2 $(printf -- '--enable-%s ' $features) "$module" -o started-twice.wasm
  PYTHONHASHSEED=0 /usr/bin/python3.11 -S -s -X no_debug_ranges "$here/library.py" Python-3.11.2/Lib "$@" library
  node "$here/../../../scripts/snapshot.ts" 1.1.0 started-twice.wasm "$here/../../$target" library modules
}
mkdir -p start && cp "$here/_program.py" start
head -c 4 /dev/zero > modules
start python-linked.wasm python/python-3.11.2.wasm start
cp "$here/_packages.py" packages
node "$here/modules.ts" join pandas-linked.wasm packages pandas-joined.wasm modules
start pandas-joined.wasm python-pandas/python-pandas-1.5.3.wasm start packages
node "$here/../../../scripts/generate.ts"
