# Most of pandas' compiled code handles Python objects, so it's optimized for size.
FIRST_FLAGS="-I$work/packages/numpy/_core/include" build-package pandas -Doptimization=s
