#!/bin/sh
# Builds Ruby for the sandbox from what npm has, the same bytes each time: build.sh [FOLDER]
. "$(dirname "$0")/../../../scripts/begin.sh"

sources @ruby/3.4-wasm-wasi@2.10.1
tar --extract --file ruby-3.4-wasm-wasi-2.10.1.tgz --strip-components 2 package/dist/ruby+stdlib.wasm

own_data=1024
$CC -O2 -DOWN_DATA=$own_data -c "$here/main.c" -o main.o
$CC -nostdlib main.o -lc -Wl,--no-entry -Wl,--import-memory -Wl,--global-base=$own_data -z stack-size=16384 -Wl,--strip-debug \
  -o main.wasm
node "$here/merge.ts" ruby+stdlib.wasm main.wasm merged.wasm
node "$here/../../../scripts/snapshot.ts" 1.2.0 merged.wasm "$here/../ruby-3.4.1.wasm" "$here/program.rb" "$here/unused.rb"
node "$here/../../../scripts/generate.ts"
