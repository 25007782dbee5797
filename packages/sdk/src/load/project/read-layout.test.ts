import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { test } from "node:test";
import { enterProject, PRIVATE_KEY } from "../../testing/project-folder.ts";
import { SOURCE_SPELLING } from "../spelling.ts";
import type { ProgramSource } from "../types.ts";
import { THIS_COMPUTER } from "./computer.ts";
import { Disk, isInside, toRelative } from "./disk.ts";
import { toSandboxPath } from "./layout.ts";
import { readLayout } from "./read-layout.ts";

/** With paths from the working directory. */
function read(source: Partial<ProgramSource>, searched: readonly string[] = []) {
  const layout = readLayout(
    { program: "a.js", runtime: "python", env: { PYTHONPATH: searched.join(":") }, ...source },
    { spelling: SOURCE_SPELLING },
  );
  const show = (paths: Iterable<string>) => Array.from(paths, (path) => toRelative(layout.cwd, path));
  const [top, entry] = show([layout.top, layout.entry]);
  return {
    ...layout,
    top,
    entry,
    data: show(layout.data),
    leftOut: show(layout.leftOut.keys()),
    folders: show(layout.folders),
    searchPath: show(layout.searchPath),
  };
}

test("a folder is sent without hidden files, caches, secrets, or links that lead to them or out of the project", (t) => {
  const left = {
    "in/dangling": { link: "gone" },
    "in/hidden.csv": { link: "../.env" },
    "in/may/loop": { link: ".." },
    "in/may/note.txt": PRIVATE_KEY,
    "in/outside.csv": { link: "../../above.csv" },
    "in/wallet.json": "",
  };
  const silent = {
    ".env": "",
    "../above.csv": "",
    "in/.env": "",
    "in/__pycache__/a.pyc": "",
    "in/old/__pycache__/a.pyc": "",
  };
  enterProject(t, {
    ...left,
    ...silent,
    "a.js": "",
    "b.csv": "",
    "in/a.csv": "",
    "in/b.csv": { link: "../b.csv" },
    "in/may/c.csv": "",
  });

  const { data, folders, leftOut } = read({ data: "in" });
  assert.deepEqual([data, folders], [["in/a.csv", "in/b.csv", "in/may/c.csv"], []]);
  assert.deepEqual(leftOut, Object.keys(left));
});

test("a secret that is named is sent, and so is a named folder that has only a cache", (t) => {
  enterProject(t, { "a.js": "", ".env": "", "old/__pycache__/a.pyc": "", "in/empty/": "" });
  assert.partialDeepStrictEqual(read({ data: [".env", "old", "in"] }), {
    data: [".env"],
    folders: ["old", "in/empty"],
  });
});

test("a pattern sends what it matches but a secret, and a name with brackets is taken as it is", (t) => {
  enterProject(t, { "a.js": "", "passwords.csv": "", "a.csv": "", "b.csv": "", "c.txt": "", "d[1].txt": "" });
  assert.deepEqual(read({ data: ["*.csv", "d[1].txt"] }).data, ["a.csv", "b.csv", "d[1].txt"]);
});

test("data above the project keeps its place, and a file from anywhere can be given one", (t) => {
  const project = enterProject(t, { "a.js": "", "../in/a.csv": "", "../b.csv": "", "../alias": { link: "project" } });

  assert.partialDeepStrictEqual(read({ data: "../in" }), { top: "..", data: ["../in/a.csv"] });
  assert.partialDeepStrictEqual(read({ data: `c.csv=${project}/../b.csv` }), { top: "", data: ["c.csv"] });
  assert.partialDeepStrictEqual(read({ data: resolve("../in") }), { top: "", data: ["in/a.csv"] });
  for (const folder of [project, `${project}/../alias`])
    assert.equal(read({ program: `${folder}/a.js` }).entry, "a.js");
});

test("an absolute path through a link of the project keeps its place", (t) => {
  const project = enterProject(t, { "a.js": "", "real/a.csv": "", in: { link: "real" } });
  assert.deepEqual(read({ data: `${project}/in/a.csv` }).data, ["in/a.csv"]);
});

test("PYTHONPATH widens the project, but not where a data link may lead", (t) => {
  const project = enterProject(t, { "a.js": "", "../lib/b.csv": "", "in/b.csv": { link: "../../lib/b.csv" } });
  const { top, searchPath, data } = read({ data: "in" }, ["../lib", "../gone", "new", `${project}/in`]);

  assert.deepEqual([top, searchPath, data], ["..", ["../lib", "new", "in"], []]);
  assert.throws(() => read({}, [resolve("../lib")]), { code: "USAGE_FILE", message: /write it as \.\.\/lib\.$/ });
});

test("a file in memory is data, unless it's only the standard input", (t) => {
  enterProject(t, { "a.js": "" });
  const files = { "quorate-stdin.txt": "", "a.txt": "" };

  assert.deepEqual(read({ files, stdin: "quorate-stdin.txt" }).data, ["a.txt"]);
  assert.deepEqual(read({ files, stdin: "a.txt" }).data, ["a.txt", "quorate-stdin.txt"]);
});

test("refuses the whole project, a path outside it, a missing file, and two files in one place", (t) => {
  const project = enterProject(t, { "a.js": "", "a.csv": "", "b.csv": "", "../c.js": "", "c.js": { link: "../c.js" } });
  assert.deepEqual(read({ data: ["a.csv", "a.csv"], files: { "c.csv": "" } }).data, ["a.csv", "c.csv"]);

  for (const [source, message] of [
    [{ data: "." }, /whole project/],
    [{ data: "in=.." }, /whole project/],
    [{ files: { [`${project}/../c.js`]: "" } }, /outside the project/],
    [{ data: ["a.csv", "a.csv=b.csv"] }, /Two files would be a\.csv/],
    [{ data: "a.csv", files: { "a.csv": "" } }, /Two files would be a\.csv/],
    [{ data: "gone.csv" }, /gone\.csv cannot be read/],
    [{ program: "b.js" }, /no file b\.js/],
    [{ program: "c.js" }, /Name \.\.\/c\.js instead/],
  ] as const)
    assert.throws(() => read(source), { code: "USAGE_FILE", message });
});

test("a path in the sandbox says nothing about this computer", () => {
  const top = resolve("home", "ada");
  assert.deepEqual(
    [top, join(top, "in", "a.csv")].map((path) => toSandboxPath({ top }, path)),
    ["/project", "/project/in/a.csv"],
  );
});

test("a path is only inside a folder that it starts with as a whole", () => {
  const paths = ["a/b", "a/b/c", "a/b/..c", "a", "a/bc"];
  assert.deepEqual(
    paths.filter((path) => isInside(resolve("a/b"), resolve(path))),
    paths.slice(0, 3),
  );
});

test("given files lie on top of the disk's, each of which is read once", (t) => {
  enterProject(t, { "a.txt": "1", "link.txt": { link: "a.txt" }, "in/b.txt": "", "off/c.txt": "" });
  const disk = new Disk(THIS_COMPUTER);
  for (const name of ["link.txt", "new/d.txt"]) disk.give(resolve(name), Uint8Array.of(0x32));
  disk.hide(resolve("off"));

  const paths = ["a.txt", "in", "new/d.txt", "new", "off/c.txt", "off", "gone"];
  assert.deepEqual(
    paths.filter((path) => disk.isFile(resolve(path))),
    ["a.txt", "new/d.txt"],
  );
  assert.deepEqual(
    paths.filter((path) => disk.isFolder(resolve(path))),
    ["in", "new"],
  );
  assert.equal(disk.toRealPath(resolve("link.txt")), resolve("link.txt"));

  disk.read(resolve("a.txt"));
  writeFileSync("a.txt", "3");
  assert.deepEqual(
    ["a.txt", "link.txt"].map((name) => disk.readText(resolve(name))),
    ["1", "2"],
  );
});
