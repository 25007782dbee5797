// Connects numpy to the SIMD matrix product.
#include "../../../../../sandbox/scripts/matrix-product.h"

enum { NPY_FLOAT = 11, NPY_DOUBLE = 12 };

template <typename Real> static bool tryMultiply(char **data, const long *sizes, const long *steps) {
  // The kernel counts in 32 bits, and a broadcast array can be longer than memory.
  if ((sizes[0] | sizes[1] | sizes[2]) >= 1 << 30) return false;

  const int rows = sizes[0], depth = sizes[1], columns = sizes[2];
  const Matrix<Real> left = {data[0], rows, depth, (int)steps[0], (int)steps[1]};
  const Matrix<Real> right = {data[1], depth, columns, (int)steps[2], (int)steps[3]};
  const Matrix<Real> result = {data[2], rows, columns, (int)steps[4], (int)steps[5]};
  if (!isSuitable(depth, result)) return false;

  multiply(left, right, result);
  return true;
}

// Returns false to leave the work to numpy.
extern "C" int try_matrix_product(int type, char **data, long *sizes, long *steps) {
  if (type == NPY_FLOAT) return tryMultiply<float>(data, sizes, steps);
  if (type == NPY_DOUBLE) return tryMultiply<double>(data, sizes, steps);
  return false;
}
