# Starts both interpreters in the sandbox, with their libraries, and saves their memory.
earlier=$here/../../python/build
rm -rf own cpython/Lib/ctypes
cp -r "$earlier/layer/modules" own
rm own/_lzma* own/_pandas.py
cp "$earlier/_program.py" "$here/modules/_entry.py" own

cp "$here/modules/_packages.py" packages
for wheel in python_dateutil-*.whl pytz-*.whl; do python -m zipfile --extract "$wheel" packages; done

snapshot() { # NAME FOLDERS…
  name=$1
  shift
  python -S -X no_debug_ranges "$here/library.py" tzdata-*.whl cpython/Lib own "$@" library
  node "$here/../../../scripts/snapshot.ts" 1.4.0 "$name.wasm" "$name-started.wasm" library modules
}

# `main.c` reads a list of further modules, but here they're linked in.
head -c 4 /dev/zero > modules
snapshot python
snapshot pandas packages
