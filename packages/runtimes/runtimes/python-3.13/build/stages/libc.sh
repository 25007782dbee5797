# The C and C++ libraries, which nobody distributes for wasm64.
cp "$here/native/fenv.h" wasi-libc/libc-top-half/musl/arch/wasm32/bits
cp "$here/native/fenv.c" wasi-libc/libc-top-half/musl/src/fenv
cp "$here/native/wasi64.c" wasi-libc/libc-bottom-half/sources
# These calls pass sizes or pointers in memory, so `wasi64.c` takes their names, and converts.
converted='(args|environ)(_sizes)?_get|fd_p?(read|write)|fd_prestat_get|fd_readdir|path_readlink|poll_oneoff|sock_(recv|send)'
sed -E -i "s/ __wasi_($converted)\(/ __wasi32_\1(/" wasi-libc/libc-bottom-half/sources/__wasilibc_real.c
make -C wasi-libc TARGET_TRIPLE=wasm64-wasi BUILD_LIBSETJMP=no --assume-old=check-symbols \
  EXTRA_CFLAGS="-O2 -DNDEBUG -Wno-pointer-to-int-cast -Wno-error=incompatible-pointer-types" finish > /dev/null

$CC -O2 -c llvm/compiler-rt/lib/builtins/comparetf2.c
$AR rsD "$SYSROOT/lib/wasm64-wasi/libc.a" comparetf2.o

headers=$SYSROOT/include/c++/v1
mkdir -p "$headers" libcxx && cd libcxx
cp -r ../llvm/libcxx/include/* ../llvm/libcxxabi/include/*.h "$headers"
cp ../llvm/libcxx/vendor/llvm/default_assertion_handler.in "$headers/__assertion_handler"
printf '#define _LIBCPP_%s\n' "ABI_VERSION 2" "ABI_NAMESPACE __2" HAS_NO_THREADS HAS_MUSL_LIBC HAS_NO_FILESYSTEM \
  HAS_NO_VENDOR_AVAILABILITY_ANNOTATIONS HAS_NO_TIME_ZONE_DATABASE PSTL_BACKEND_SERIAL "HARDENING_MODE_DEFAULT 2" \
  > "$headers/__config_site"

# Only the parts that numpy and pandas use.
$CXX -c -O2 -std=c++23 -DNDEBUG -D_LIBCPP_BUILDING_LIBRARY -D_LIBCXXABI_BUILDING_LIBRARY -DLIBCXX_BUILDING_LIBCXXABI \
  -D_LIBCXXABI_HAS_NO_THREADS -I../llvm/libcxx/src "$here/native/exceptions.cpp" \
  $(printf '../llvm/libcxx/src/%s.cpp ' algorithm functional hash memory new_helpers stdexcept string verbose_abort) \
  $(printf '../llvm/libcxxabi/src/%s.cpp ' abort_message cxa_guard cxa_virtual private_typeinfo) \
  ../llvm/libcxxabi/src/stdlib_*.cpp
$AR rcsD "$SYSROOT/lib/wasm64-wasi/libc++.a" ./*.o
$AR rcsD "$SYSROOT/lib/wasm64-wasi/libc++abi.a"
