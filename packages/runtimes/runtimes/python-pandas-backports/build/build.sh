#!/bin/sh
# Takes in the start script. The other files are those of python-pandas.
set -eu
here=$(dirname "$0")
cp "$here/start.py" "$here/../python-start-3"
node "$here/../../../scripts/generate.ts"
