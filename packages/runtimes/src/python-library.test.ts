import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { PYTHONS } from "./python/versions.ts";
import { makeWheel } from "./testing/make-wheel.ts";
import { createScriptRunner } from "./testing/script-runner.ts";

for (const { name } of PYTHONS)
  describe(name, () => {
    const { output, diagnostics, failure } = createScriptRunner("analysis.py", name);

    test("asyncio runs tasks, queues and timeouts, in the order of their timers", async () => {
      const script = `
import asyncio
async def put(queue, delay):
    await asyncio.sleep(delay)
    await queue.put(delay)
async def main():
    queue = asyncio.Queue()
    await asyncio.gather(*(put(queue, delay) for delay in (3600, 0.5, 2)))
    try:
        await asyncio.wait_for(asyncio.sleep(9), 1)
    except TimeoutError:
        return [queue.get_nowait() for _ in range(3)]
print(asyncio.run(main()), asyncio.run(asyncio.sleep(0, "again")))
`;
      assert.equal(await output(script), "[0.5, 2, 3600] again\n");
      assert.match(await failure("import asyncio\nasyncio.run(asyncio.Event().wait())"), /RuntimeError: Deadlock/);
    });

    test("shelve keeps its values, and a shelf that is left open is written", async () => {
      const script = `
import shelve
with shelve.open("/tmp/store") as store:
    store["a"] = {1: [2]}
print(shelve.open("/tmp/store", "r")["a"])
left = shelve.open("left", writeback=True)
left["list"] = []
left["list"].append("appended later")
`;
      const result = await output(script);
      const format = name === "python-3.11" ? "left.dir" : "SQLite format 3";
      for (const text of ["{1: [2]}\n", "appended later", format]) assert.ok(result.includes(text), text);
    });

    test("a script has an absolute __file__ and a home folder, and lists only its own files", async () => {
      const script = `
import os, pathlib
print(sorted(os.listdir()), pathlib.Path.home(), os.path.expanduser("~/a.txt"))
os.chdir("/tmp")
print(__file__, (pathlib.Path(__file__).parent / "data" / "b.txt").read_text(), open(os.path.dirname(__file__) + "/a.txt").read())
`;
      assert.equal(
        await output(script, { files: { "a.txt": "A", "data/b.txt": "B" } }),
        "['a.txt', 'analysis.py', 'data'] / /a.txt\n/analysis.py B A\n",
      );
    });

    test("a wheel finds its data files and metadata, also from a folder, and adds nothing to the result", async () => {
      const wheel = await makeWheel(`{
    "places/__init__.py": "import glob, os; HERE = os.path.dirname(__file__); ALL = [open(f).read() for f in glob.glob(HERE + '/db/*.txt')]",
    "places/db/pt.txt": "Portugal",
    "shared/first.py": "N = 1",
    "places-2.0.data/purelib/extra.py": "N = 3",
    "places-2.0.dist-info/METADATA": "Name: places\\nVersion: 2.0\\n"}`);
      const other = await makeWheel('{"shared/second.py": "N = 2"}');
      const script = `
import importlib.metadata, importlib.resources, pkgutil
import extra, places, shared.first, shared.second
print(places.ALL, importlib.resources.files("places").joinpath("db/pt.txt").read_text(), pkgutil.get_data("places", "db/pt.txt"))
print(importlib.metadata.version("places"), shared.first.N, shared.second.N, extra.N, "places" in [m.name for m in pkgutil.iter_modules()])
`;
      const files = { "places-2.0-py3-none-any.whl": wheel, "wheels/other-1-py3-none-any.whl": other };
      assert.equal(await output(script, { files }), "['Portugal'] Portugal b'Portugal'\n2.0 1 2 3 True\n");
    });

    test("ctypes can be imported and has numbers, but raises where it would need C", async () => {
      const script = `
import ctypes, ctypes.util
from ctypes import c_int32, c_long, c_void_p, sizeof
class Point(ctypes.Structure):
    _fields_ = [("x", c_int32 * 2), ("next", ctypes.POINTER(c_long))]
print(sizeof(c_long), sizeof(c_void_p), c_int32(2**31).value, ctypes.c_uint8(-1).value, ctypes.util.find_library("c"))
for use in Point, lambda: sizeof(Point), lambda: ctypes.CDLL("libm.so"):
    try:
        use()
    except Exception as error:
        print(type(error).__name__)
`;
      assert.equal(
        await output(script),
        "8 8 -2147483648 255 None\nNotImplementedError\nNotImplementedError\nOSError\n",
      );
    });

    test("a missing module's error says what helps, and that does help", async () => {
      assert.match(await failure("import ssl"), /isn't available in the sandbox, and no wheel can add it/);
      const files = {
        "sums-1-py3-none-any.whl": await makeWheel('{"sums.py": "import num" "py as np; N = np.ones(2).sum()"}'),
      };
      assert.match(await failure("import sums", { files }), /Add `import numpy` to your script/);
      assert.equal(await output("import numpy, sums; print(sums.N)", { files }), "2.0\n");
    });

    test("possessive repeats of groups match what they should", async () => {
      const script = 'import re; print(re.match("(?:ab?c)*+", "aca").span(), re.fullmatch("(?:ab)++b", "abb").span())';
      assert.equal(await output(script), "(0, 2) (0, 3)\n");
    });

    test("a class without __init__ has a signature, which dataclasses need", async () => {
      const script = `
import dataclasses, inspect
@dataclasses.dataclass(init=False)
class Point:
    x: int = 1
print(Point(), inspect.signature(Point))
`;
      assert.equal(await output(script), "Point(x=1) ()\n");
    });

    test("a script's own module wins over the standard library's of that name", async () => {
      const files = {
        "statistics.py": "def mean(values): return 'mine'",
        "html/__init__.py": "",
        "html/parser.py": "N = 7",
        "json/notes.txt": "",
      };
      const script =
        "import html.parser, json, statistics; print(statistics.mean([1]), html.parser.N, json.dumps(None))";
      assert.equal(await output(script, { files }), "mine 7 null\n");
    });

    test("__del__ runs once for each object that is left at the end", async () => {
      const script = `
class Report:
    def __del__(self): print("closed", end=" ")
kept, cycle = Report(), Report()
cycle.itself = cycle
del cycle
`;
      assert.equal(await output(script), "closed closed ");
    });

    test("a bad format in a log message doesn't end the script", async () => {
      assert.equal(await output('import logging; logging.error("%d", "x"); print("goes on")'), "goes on\n");
    });

    test("true/false columns and to_numpy(dtype=int) keep large integers", async () => {
      const script = `
import pandas as pd
rows = pd.DataFrame({"senior": [True, False], "cents": [3_000_000_000, 5]})
print((rows.senior * 1_500_000_000 * 2).tolist(), (2_000_000_000 + rows[["senior"]] + 10**9).senior.tolist())
print(rows.cents.to_numpy(dtype=int).tolist(), rows.to_numpy("int")[0].tolist(), (rows.senior * True).dtype)
`;
      assert.equal(
        await output(script),
        "[3000000000, 0] [3000000001, 3000000000]\n[3000000000, 5] [1, 3000000000] bool\n",
      );
    });

    test("filecmp tells files of one size apart, also after one changes", async () => {
      const script = `
import filecmp
print(filecmp.cmp("old/a.csv", "new/a.csv"), filecmp.dircmp("old", "new").diff_files)
for text in "100", "300":
    with open("new/a.csv", "w") as file:
        file.write(text)
    print(filecmp.cmp("old/a.csv", "new/a.csv", shallow=False))
`;
      const files = { "old/a.csv": "100", "new/a.csv": "200", "old/b.csv": "1", "new/b.csv": "1" };
      assert.ok((await output(script, { files })).includes("False ['a.csv']\nTrue\nFalse\n"));
    });

    test("the working folder has its plain name after going up", async () => {
      const script = 'import os; os.chdir("a/b"); os.chdir(".."); print(os.getcwd(), os.listdir())';
      assert.equal(await output(script, { files: { "a/b/c.txt": "" } }), "/a ['b']\n");
    });

    test("a script that swallows a MemoryError gets a note", async () => {
      const script = (bytes: number): string => `try: bytearray(${bytes})\nexcept Exception: pass`;
      assert.match(await diagnostics(script(2 ** 29)), /refused memory and went on/);
      assert.equal(await diagnostics(script(2 ** 20)), "");
    });
  });
