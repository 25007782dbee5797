// SIMD matrix products for numpy. Released binaries are built from this file, so its code never changes.
//
// Each element is summed from zero in the same order as in numpy's own loops, so the results have the same bits. Vector
// lanes hold neighboring elements, never parts of one sum.

template <typename Real> using Vector __attribute__((vector_size(16))) = Real;

// A tile of the product, which fits in registers, has four rows of two vectors.
constexpr int TILE_ROWS = 4;
template <typename Real> constexpr int TILE_COLUMNS = 32 / sizeof(Real);

// A block of the right factor takes 256 KiB of the interpreter's stack, and fits in the processor's cache.
constexpr int BLOCK_DEPTH = 256;
constexpr int BLOCK_TILES = 32;

// numpy's loops are faster if a dimension is smaller.
constexpr int MIN_SIZE = 4;

static int min(int a, int b) { return a < b ? a : b; }

// A view with steps in bytes, which may be zero or negative.
template <typename Real> struct Matrix {
  char *data;
  int rows, columns, rowStep, columnStep;

  Real &at(int row, int column) const { return *(Real *)(data + row * rowStep + column * columnStep); }

  Matrix transpose() const { return {data, columns, rows, columnStep, rowStep}; }

  // Ends early at the edges.
  Matrix slice(int row, int column, int maxRows, int maxColumns) const {
    return {(char *)&at(row, column), min(maxRows, rows - row), min(maxColumns, columns - column), rowStep, columnStep};
  }

  // Whether each row ends before the next one starts.
  bool hasSeparateRows() const {
    long long width = __builtin_llabs(columnStep);
    return width >= sizeof(Real) && __builtin_llabs(rowStep) >= width * columns;
  }
};

// Copies a narrow matrix row by row, and pads each row with zeros.
template <int Width, typename Real> __attribute__((noinline)) void pack(const Matrix<Real> &view, Real *target) {
  const Matrix<Real> source = view;
  for (int row = 0; row < source.rows; row++, target += Width) {
#pragma unroll
    for (int column = 0; column < Width; column++) target[column] = column < source.columns ? source.at(row, column) : 0;
  }
}

// Adds the product of two packed strips to a tile. V8 optimizes a function between calls, so it's not inlined.
template <typename Real>
__attribute__((noinline)) void addProduct(const Real *left, const Vector<Real> *right, int depth, Vector<Real> *tile) {
  Vector<Real> sums[2 * TILE_ROWS];
  for (int index = 0; index < 2 * TILE_ROWS; index++) sums[index] = tile[index];

  for (; depth > 0; depth--, left += TILE_ROWS, right += 2) {
    for (int row = 0; row < TILE_ROWS; row++) {
      sums[2 * row] += left[row] * right[0];
      sums[2 * row + 1] += left[row] * right[1];
    }
  }

  // Adding zero changes no sum, since none is -0. It lets the metering canonicalize NaNs here instead of in the loop.
  for (int index = 0; index < 2 * TILE_ROWS; index++) tile[index] = sums[index] + (Real)0;
}

// Continues the sums in a tile of the result, or starts them.
template <typename Real>
__attribute__((noinline)) void updateTile(const Real *left, const Vector<Real> *right, int depth, bool isFirst,
                                          const Matrix<Real> &view) {
  const Matrix<Real> result = view;
  Vector<Real> tile[2 * TILE_ROWS] = {};
  Real *elements = (Real *)tile;
  if (!isFirst) pack<TILE_COLUMNS<Real>>(view, elements);

  addProduct(left, right, depth, tile);

  for (int row = 0; row < result.rows; row++, elements += TILE_COLUMNS<Real>) {
    for (int column = 0; column < result.columns; column++) result.at(row, column) = elements[column];
  }
}

template <typename Real>
__attribute__((noinline)) void multiplyBlock(const Matrix<Real> &left, const Matrix<Real> &right, bool isFirst,
                                             const Matrix<Real> &result) {
  constexpr int width = TILE_COLUMNS<Real>;
  const int depth = right.rows;
  const int tiles = (right.columns + width - 1) / width;

  Vector<Real> rightStrips[BLOCK_TILES][2 * BLOCK_DEPTH];
  for (int tile = 0; tile < tiles; tile++) pack<width>(right.slice(0, tile * width, depth, width), (Real *)rightStrips[tile]);

  Real leftStrip[TILE_ROWS * BLOCK_DEPTH];
  for (int row = 0; row < left.rows; row += TILE_ROWS) {
    pack<TILE_ROWS>(left.slice(row, 0, TILE_ROWS, depth).transpose(), leftStrip);
    for (int tile = 0; tile < tiles; tile++) {
      updateTile(leftStrip, rightStrips[tile], depth, isFirst, result.slice(row, tile * width, TILE_ROWS, width));
    }
  }
}

template <typename Real>
__attribute__((noinline)) void multiply(const Matrix<Real> &left, const Matrix<Real> &right, const Matrix<Real> &result) {
  constexpr int width = BLOCK_TILES * TILE_COLUMNS<Real>;
  for (int column = 0; column < right.columns; column += width) {
    for (int inner = 0; inner < right.rows; inner += BLOCK_DEPTH) {
      multiplyBlock(left.slice(0, inner, left.rows, BLOCK_DEPTH), right.slice(inner, column, BLOCK_DEPTH, width), inner == 0,
                    result.slice(0, column, result.rows, width));
    }
  }
}

// The result holds unfinished sums, so its elements must not overlap. numpy keeps it apart from the factors.
template <typename Real> bool isSuitable(int depth, const Matrix<Real> &result) {
  if (depth < MIN_SIZE || result.rows < MIN_SIZE || result.columns < MIN_SIZE) return false;
  return result.hasSeparateRows() || result.transpose().hasSeparateRows();
}
