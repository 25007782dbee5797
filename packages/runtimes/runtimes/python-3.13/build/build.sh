#!/bin/sh
# Builds Python 3.13 for the sandbox, alone and with pandas, the same bytes each time: build.sh [FOLDER [STAGES…]]
#
# It needs Debian 12 on x64, a checkout that has its packages, and these tools on the PATH:
#   apt-get install clang-19 lld-19 llvm-19 libclang-rt-19-dev-wasm64 curl make ninja-build patch tcl xz-utils
#   micromamba create -p TOOLS -c conda-forge python=3.13.5 pip binaryen=121
#
# Everything is compiled for wasm64, so integers, hashes and indexes have 64 bits, as on the computers where people
# write their scripts. Binaryen then lowers the addresses to the 32 bits that the engine has.
. "$(dirname "$0")/../../../scripts/begin.sh"

[ $# -eq 0 ] || shift
[ $# -gt 0 ] || set -- sources libc libraries cpython numpy pandas link snapshot publish

export SYSROOT="$work/sysroot" PATH="$here/bin:$work/tools/bin:$PATH"
export CC=wasi-cc CXX=wasi-c++ AR=llvm-ar-19 NM=llvm-nm-19 RANLIB=llvm-ranlib-19
export MAKEFLAGS="-s -j$(nproc)" PYTHONHASHSEED=0 PYTHONDONTWRITEBYTECODE=1
# The day on which Python 3.13.5 was released stands in for the time of the build.
export SOURCE_DATE_EPOCH=1749600000 GIT_CEILING_DIRECTORIES="$work"

for stage in "$@"; do
  echo "$(date +%T) $stage"
  (. "$here/stages/$stage.sh")
done
