# Links both interpreters, and lowers their addresses to 32 bits.
link() { # NAME INPUTS…
  name=$1
  shift
  $CC -O2 -nostartfiles -DNDEBUG -DENTRY_MODULE='"_entry"' -Wno-deprecated-declarations -Icpython -Icpython/Include \
    "$here/../../python/build/main.c" "$@" cpython/libpython3.13.a $(find cpython/Modules -name '*.a' | sort) \
    -lsqlite3 -lz -lbz2 -llzma -ldl $(printf -- '-lwasi-emulated-%s ' signal getpid process-clocks) \
    -z stack-size=8388608 -Wl,--stack-first,--fatal-warnings,--export=_start -o "$name-linked.wasm"

  # The native Binaryen is much faster, but too old to lower SIMD loads.
  "$here/../../../../../node_modules/.bin/wasm-opt" --no-validation --memory64-lowering "$name-linked.wasm" -o "$name-32.wasm"
  wasm-opt -O2 --low-memory-unused "$name-32.wasm" -o "$name.wasm"
}

link python

# Nothing imports the two that are left out, and `lapack_lite` would be a second copy of LAPACK.
modules=$(find packages -name '*.so' ! -name '_simd.*' ! -name 'lapack_lite.*' | sort)
{
  echo '#include <Python.h>'
  echo '__attribute__((constructor)) static void add_modules(void) {'
  for file in $modules; do
    name=$(echo "${file%%.*}" | cut -d / -f 2- | tr / .)
    echo "PyObject *PyInit_${name##*.}(void); PyImport_AppendInittab(\"$name\", PyInit_${name##*.});"
  done
  echo '}'
} > modules.c

# Strength reduction would turn the constant offsets of loads into additions, which cost time and fuel.
$CXX -O2 -msimd128 -fno-strict-aliasing -fno-vectorize -mllvm -disable-lsr -c "$here/native/matrix-product.cpp"
link pandas modules.c $modules matrix-product.o "$here/native/borrow-file.c" -lc++ -lc-printscan-long-double
