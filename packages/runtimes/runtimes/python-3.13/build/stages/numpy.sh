# numpy has no SIMD code of its own for WebAssembly, but the compiler vectorizes its simple loops.
FIRST_FLAGS=-msimd128 build-package numpy -Doptimization=2 -Dblas=none -Dlapack=none -Ddisable-threading=true \
  -Ddisable-highway=true -Ddisable-intel-sort=true -Ddisable-svml=true
