// Connects numpy 1.24 to the SIMD matrix product. build-numpy-patch.ts builds it.
#include "matrix-product.h"

// Takes the arguments of a generalized ufunc's loop, for the signature (m,n),(n,p)->(m,p).
template <typename Real> bool multiplyStack(char **data, const int *sizes, const int *steps) {
  Matrix<Real> left = {data[0], sizes[1], sizes[2], steps[3], steps[4]};
  Matrix<Real> right = {data[1], sizes[2], sizes[3], steps[5], steps[6]};
  Matrix<Real> result = {data[2], sizes[1], sizes[3], steps[7], steps[8]};
  if (!isSuitable(right.rows, result)) return false;

  for (int index = 0; index < sizes[0]; index++) {
    multiply(left, right, result);
    left.data += steps[0];
    right.data += steps[1];
    result.data += steps[2];
  }
  return true;
}

// The leading fields of numpy's PyArray_Descr, PyArrayObject and PyArrayIterObject.
struct Type {
  int unused[4], number;
};
struct Array {
  int header[2];
  char *data;
  int dimensions, *sizes, *steps;
  void *base;
  Type *type;

  template <typename Real> Matrix<Real> toMatrix() const { return {data, sizes[0], sizes[1], steps[0], steps[1]}; }
};
struct Iterator {
  int unused[3], index, size;
};
enum { FLOAT = 11, DOUBLE = 12 };

template <typename Real> bool multiplyArrays(const Array &left, const Array &right, const Array &result) {
  if (!isSuitable(right.sizes[0], result.toMatrix<Real>())) return false;

  multiply(left.toMatrix<Real>(), right.toMatrix<Real>(), result.toMatrix<Real>());
  return true;
}

// These return false to leave the work to numpy.
__attribute__((export_name("matmulFloats"))) bool matmulFloats(char **data, const int *sizes, const int *steps) {
  return multiplyStack<float>(data, sizes, steps);
}

__attribute__((export_name("matmulDoubles"))) bool matmulDoubles(char **data, const int *sizes, const int *steps) {
  return multiplyStack<double>(data, sizes, steps);
}

// Runs just before numpy.dot iterates over the rows. If it does the work, it leaves no row.
__attribute__((export_name("dot"))) void dot(const Array &left, const Array &right, const Array &result, Iterator &rows) {
  if (left.dimensions != 2 || right.dimensions != 2) return;

  bool isDone = false;
  if (result.type->number == FLOAT) isDone = multiplyArrays<float>(left, right, result);
  if (result.type->number == DOUBLE) isDone = multiplyArrays<double>(left, right, result);
  if (isDone) rows.index = rows.size;
}
