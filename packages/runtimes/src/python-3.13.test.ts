// What the build of Python 3.13 has to get right. Expected values are those of native Python on x64 Linux.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { createScriptRunner } from "./testing/script-runner.ts";

const { output, diagnostics, run } = createScriptRunner("analysis.py", "python-3.13");

const read = (name: string): string => readFileSync(new URL(`testing/${name}`, import.meta.url), "utf8");

test("sizes and hashes have 64 bits", async () => {
  const script = 'import sys; print(sys.maxsize, len(range(10**10)), hash("abc"), hash((1, 2.5)))';
  assert.equal(await output(script), "9223372036854775807 10000000000 -4594863902769663758 396935360214441795\n");
});

test("an allocation beyond 32 bits fails instead of wrapping", async () => {
  const script = `
for size in 2**32 + 5, 2**48:
    try: bytearray(size)
    except MemoryError: print("refused")
`;
  assert.equal(await output(script), "refused\nrefused\n");
});

test("compression, SQLite, PBKDF2 and dates without a year work", async () => {
  const script = `
import bz2, hashlib, lzma, sqlite3, time, zlib
print([each.decompress(each.compress(b"a")) for each in (bz2, lzma, zlib)])
print(sqlite3.connect("/tmp/a.db").executescript("create table a as select sqrt(2)").execute("select * from a").fetchone())
print(hashlib.pbkdf2_hmac("sha256", b"a", b"b", 3, 40).hex(), time.strptime("Feb 3", "%b %d").tm_yday)
`;
  assert.equal(
    await output(script),
    `[b'a', b'a', b'a']
(1.4142135623730951,)
6e83bca56a019187744126538cb0bac7aedf34a921a37912237c7a435b2d7d992ea9f72fb3ec2c97 34
`,
  );
});

test("calls that changed between versions print what native Python prints", async () => {
  assert.deepEqual(JSON.parse(await output(read("version-cases.py"))), JSON.parse(read("version-cases.json")));
});

test("numpy's integers, casts, files and errors are the native ones", async () => {
  const script = `
from numpy import *
import copy, ctypes
print(arange(100_000).sum(), (argsort([2, 1]) * 2**40).tolist(), copy.copy(float32(2)), dtype(ctypes.c_int))
print(array([-1.0, 300]).astype(uint8).tolist(), array([nan]).astype(int).tolist(), array([inf]).astype("M8[s]"))
with open("/tmp/two.npy", "w+b") as file:
    save(file, arange(5000)), save(file, ones(2)), file.seek(0)
    print(load(file).sum(), load(file))
for call in lambda: linalg.inv(zeros((2, 2))), lambda: concatenate([ones((2, 3)), ones((2, 4))]):
    try: call()
    except Exception as error: print(str(error)[-42:])
`;
  assert.equal(
    await output(script),
    `4999950000 [1099511627776, 0] 2.0 int32
[255, 44] [-9223372036854775808] ['NaT']
12497500 [1. 1.]
Singular matrix
size 3 and the array at index 1 has size 4
`,
  );
});

test("numpy warns of an overflow, an invalid cast, and errors that it can't raise", async () => {
  const script = `
import numpy as np, pandas as pd
pd.date_range("2026", periods=2, freq="h")
np.int64(2**62) * 4
np.array([np.nan]).astype(int)
np.seterr(divide="raise")
`;
  assert.deepEqual((await diagnostics(script)).match(/\d+: RuntimeWarning: \w+ \w+ \w+/g), [
    "4: RuntimeWarning: overflow encountered in",
    "5: RuntimeWarning: invalid value encountered",
    "6: RuntimeWarning: In the sandbox",
  ]);
});

test("unseeded random numbers don't come from the snapshot", async () => {
  const script = "import numpy, random; print(random.random(), numpy.random.rand(), end='')";
  const numbers = `${await output(script)} ${await output(`${script}\n`)}`.split(" ");
  assert.equal(new Set(numbers).size, 4);
});

test("a C++ exception ends the script with a message", async () => {
  // The arrays fit in memory, but the transform's own buffers don't.
  const script = "import numpy; numpy.fft.fft([1j], n=9_000_011)";
  const result = await run(script);
  assert.ok(result.kind === "failed");
  assert.match(result.diagnostics, /threw a C\+\+ exception.*bad_alloc/);
});
