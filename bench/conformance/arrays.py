import numpy as np

np.seterr(all="ignore")
matrix = np.random.default_rng(1).normal(size=(37, 37))
edges = np.array([0, -0.0, 1e-40, 0.7, -1.5, 1e30, np.inf, np.nan])

results = [np.linalg.inv(matrix), np.linalg.svd(matrix).S, np.fft.fft(matrix[0]), np.random.rand(3)]
results += [np.arange(1, 21).cumprod(), edges.astype("int64"), matrix.round().argsort()]
for dtype in ("float16", "float32", "float64", "complex128"):
    square, row = matrix.astype(dtype), edges.astype(dtype)
    results += [square @ square.T, square.sum(), np.minimum(row, row[::-1]), row / row, np.sort(row)]
    results += [function(row) for function in (np.sqrt, np.exp, np.log, np.sin, np.tanh)]

for result in results:
    print(result.dtype, result.tobytes().hex())
