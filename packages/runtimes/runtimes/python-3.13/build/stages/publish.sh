# Compresses the interpreters into the package, and records their hashes.
cp python-started.wasm "$here/../python-3.13.5.wasm"
cp pandas-started.wasm "$here/../../python-3.13-pandas/python-pandas-3.1.2.wasm"
node "$here/../../../scripts/generate.ts"

licenses() { # INTRODUCTION FILES…
  echo "$1"
  shift
  for file in "$@"; do printf '\n== %s ==\n\n%s\n' "$file" "$(cat "$file")"; done
}

# Python's own list omits these two, whose notices only open their source files.
sed '/\*\//q' cpython/Modules/_hacl/Hacl_Hash_SHA2.c > 'HACL*'
sed '/\*\//q' cpython/Modules/_hacl/include/krml/lowstar_endianness.h > KaRaMeL

licenses "Python, and what is linked into it. SQLite, BLAKE2 and the time zone database are in the public domain.
The Unicode Character Database is copyright Unicode, Inc., under https://www.unicode.org/license.txt" \
  cpython/Doc/license.rst 'HACL*' KaRaMeL zlib/LICENSE bzip2/LICENSE xz/COPYING.0BSD wasi-libc/LICENSE wasi-libc/LICENSE-MIT \
  wasi-libc/libc-bottom-half/cloudlibc/LICENSE wasi-libc/libc-top-half/musl/COPYRIGHT > "$here/../LICENSE"
licenses "What this interpreter adds to Python, whose licenses are in ../python-3.13/LICENSE." \
  numpy/LICENSE.txt $(find numpy/numpy packages/*.dist-info -type f \( -name '*LICENSE*' -o -name COPYING \) | sort) \
  pandas/LICENSE pandas/LICENSES/* pandas/subprojects/fast_float-*/LICENSE-MIT llvm/libcxx/LICENSE.TXT \
  > "$here/../../python-3.13-pandas/LICENSE"
