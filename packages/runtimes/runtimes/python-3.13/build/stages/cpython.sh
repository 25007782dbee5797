# The interpreter, as a library. Its allocator needs no radix tree, since all of memory can be read.
cd cpython
# configure can't run its checks here, and looks for zlib by a function that Python doesn't use.
answers="ac_cv_aligned_required=no ac_cv_lib_z_gzread=yes"
CONFIG_SITE=Tools/wasm/config.site-wasm32-wasi OPT="-DNDEBUG -O3 -DWITH_PYMALLOC_RADIX_TREE=0" ./configure --quiet \
  --host=wasm64-unknown-wasi --build=x86_64-pc-linux-gnu --prefix=/usr --with-build-python=python3.13 \
  --with-pymalloc --without-mimalloc --without-system-libmpdec --without-ensurepip --disable-test-modules \
  --with-pkg-config=no $answers
make CFLAGS_ALIASING=-fno-strict-aliasing libpython3.13.a Modules/_decimal/libmpdec/libmpdec.a \
  Modules/expat/libexpat.a Modules/_hacl/libHacl_Hash_SHA2.a
