#!/bin/sh
# Builds the layer that both Python interpreters load at the start, the same bytes each time: build.sh [FOLDER]
#
# It takes seconds, and needs python3.11 and pip, but no compiler.
. "$(dirname "$0")/../../../../scripts/begin.sh"

sources python3.11 tzdata==2026.4
# Jobs name these files by hash. Once they're released, a change needs the next number, here and in start.py.
version=2
PYTHONHASHSEED=0 /usr/bin/python3.11 -S -s -X no_debug_ranges "$here/pack.py" Python-3.11.2/Lib tzdata-2026.4-*.whl layer
for name in python python-pandas; do
  cp "$here/start.py" "$here/../../../$name/python-start-$version"
  cp layer "$here/../../../$name/python-layer-$version"
done
node "$here/../../../../scripts/generate.ts"
