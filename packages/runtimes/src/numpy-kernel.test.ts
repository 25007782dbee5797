// From wasi-p1 1.4.0, the engine multiplies numpy's matrices with its own kernel. On 1.3.0, numpy's loops do.
// Python 3.13 has the kernel compiled in.
import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "@quorate/core/internal";
import { runPackage } from "@quorate/sandbox";
import { interpretedBy, loadRuntime } from "./index.ts";

const limits = { fuel: 50_000_000_000, memoryBytes: 2 ** 28, outputBytes: 2 ** 20, wallTimeMs: 60_000 };

/** Prints a hash of each product's bits. Shapes lie around the edges of the kernel's tiles and blocks. */
const PRODUCTS = `
import hashlib, random, sys, warnings
import numpy as np, pandas as pd
from numpy.lib.stride_tricks import as_strided

warnings.simplefilter("ignore")
random.seed(sys.argv[1])
generator = np.random.default_rng(int(sys.argv[1]))

def lay_out(shape, dtype, layouts):
    layout = random.choice(layouts)
    if layout == "columns": return np.zeros(shape, dtype, order="F")
    if layout == "spaced": return np.zeros([2 * size for size in shape], dtype)[(slice(None, None, 2),) * len(shape)]
    if layout == "reversed": return np.flip(np.zeros(shape, dtype))
    if layout == "swapped": return np.zeros(shape, np.dtype(dtype).newbyteorder())
    if layout == "unaligned": return np.ndarray(shape, dtype, bytearray(1 + 8 * int(np.prod(shape))), 1)
    if layout == "repeated": return as_strided(np.zeros(shape[-1], dtype), shape, [0] * (len(shape) - 1) + [np.dtype(dtype).itemsize])
    if layout == "sliding": return as_strided(np.zeros(sum(shape), dtype), shape, [np.dtype(dtype).itemsize] * len(shape))
    return np.zeros(shape, dtype)

def make(shape, dtype, layouts=("rows", "rows", "columns", "spaced", "reversed", "swapped", "unaligned", "repeated", "sliding")):
    array = lay_out(shape, dtype, layouts)
    array[...] = generator.normal(size=shape) * 10.0 ** generator.integers(-3, 4, shape)
    if array.size and random.random() < 0.3:
        for value in np.nan, -np.nan, np.inf, -np.inf, -0.0, 1e-40, 1e-310:
            array[tuple(map(random.randrange, shape))] = value
    if random.random() < 0.05: array[...] = -0.0
    return array

def show(name, result):
    result = np.asarray(result)
    print(name, result.dtype, result.shape, hashlib.sha256(result.tobytes()).hexdigest())

for case in range(400):
    m, n, p = sizes = [random.choice([0, 1, 3, 4, 4, 5, 7, 8, 9, 12, 17]) for _ in range(3)]
    if case % 3 == 0:
        sizes[random.randrange(3)] = random.choice([127, 128, 129, 255, 256, 257, 515])
        m, n, p = sizes
    dtype = random.choice(["f4", "f8"])
    a, b = make((m, n), dtype), make((n, p), random.choice([dtype, dtype, dtype, "f8"]))
    show("matmul", a @ b)
    show("dot", np.dot(a, b))
    show("inner", np.inner(a, a))
    show("matmul into", np.matmul(a, b, out=make((m, p), np.result_type(a, b).name)))
    show("dot into", np.dot(a, b, out=make((m, p), np.result_type(a, b).name, ["rows"])))
    show("stacks", make((2, 1, m, n), dtype) @ make((random.randrange(4), n, p), dtype))
    show("dot of a stack", np.dot(make((2, m, n), dtype), b))
    show("vectors", [(a @ make((n,), dtype)).sum(), np.dot(make((n,), dtype), b).sum()])

for dtype in "f4", "f8":
    show("several blocks each way", make((13, 520), dtype, ["rows"]) @ make((520, 270), dtype, ["rows"]))
    for layout in "repeated", "sliding":
        show("overlapping elements", np.matmul(make((5, 300), dtype), make((300, 6), dtype), out=make((5, 6), dtype, [layout])))
    for multiply in np.matmul, np.dot:
        square = make((260, 260), dtype, ["rows"])
        show("in place", multiply(square[:8], square, out=square[:8]))

table = generator.integers(-9, 9, (20, 9))
for dtype in "?", "i4", "i8", "f2", "c8", "c16":
    show("other types", [table.astype(dtype).T @ table.astype(dtype), np.dot(table.astype(dtype).T, table.astype(dtype))])
# pandas 3 would copy it by columns, which changes the order in which a mean adds.
frame = pd.DataFrame(make((40, 9), "f8", ["rows"]), copy=False)
show("pandas", [frame.T @ frame, np.cov(frame.T)])
`;

const SQUARES = `
import numpy as np
for dtype in "f4", "f8":
    a = (np.arange(200 * 200) % 7).astype(dtype).reshape(200, 200)
    print(int((a @ a).sum(dtype="f8")), int(np.dot(a, a).sum(dtype="f8")))
`;

async function run(version: string, script: string, args: string[] = [], runtime = "python-pandas") {
  const engine = { name: "wasi-p1", version } as const;
  const manifest = { version: 1, engine, program: "main.py", args, env: {}, limits } as const;
  const files = new Map([["main.py", utf8(script)]]);

  const result = await runPackage(interpretedBy(await loadRuntime(runtime), { manifest, files }));
  assert.ok(result.kind === "ok", JSON.stringify(result));
  return { lines: new TextDecoder().decode(result.output).trimEnd().split("\n"), fuel: result.usage.fuel };
}

test("the kernel gives numpy's own bits for every shape, type and layout", async () => {
  const seed = "1";

  const [earlier, current] = [await run("1.3.0", PRODUCTS, [seed]), await run("1.4.0", PRODUCTS, [seed])];
  assert.ok(earlier.lines.length > 3_200);
  assert.deepEqual(current.lines, earlier.lines);
  assert.deepEqual((await run("1.4.0", PRODUCTS, [seed], "python-3.13-pandas")).lines, earlier.lines);
});

test("products take a fraction of the fuel with the kernel, and as much as ever without it", async () => {
  const [current, earlier] = [await run("1.4.0", SQUARES), await run("1.3.0", SQUARES)];

  for (const { lines } of [current, earlier]) assert.deepEqual(lines, ["71994412 71994412", "71994412 71994412"]);
  assert.deepEqual([current.fuel, earlier.fuel], [151_261_070, 735_866_920]);
  assert.ok((await run("1.4.0", SQUARES, [], "python-3.13-pandas")).fuel < earlier.fuel / 3);
});
