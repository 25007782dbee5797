import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { test } from "node:test";
import { utf8 } from "@quorate/core/internal";
import { hashRules } from "@quorate/sdk/certificates";
import { hashSource } from "@quorate/sdk/internal/node";
import { loadProgram, type ProgramSource } from "@quorate/sdk/node";
import { zipSync } from "fflate";
import { enterProject, type Files, installInVenv, preview, writeFiles } from "./project-folder.ts";

const DEPENDENCY = {
  "package.json": '{ "name": "dep", "version": "1.0.0" }',
  "index.js": "export let one = 1; one++;",
};
const JAVASCRIPT = {
  "src/a.ts": 'import { one } from "dep"; import list from "../data/list.json"; console.log(one, list as number[]);',
  "data/list.json": "[1]",
  "data/package.json": "{}",
  "data/plugin.js": "",
};
const PYTHON = {
  "src/a.py": "import dep, helper",
  "src/helper.py": "",
  "data/list.json": "[1]",
  "data/own-1.dist-info/entry_points.txt": "",
  ...installInVenv("dep", { "dep.py": "" }),
};

const placeIn = (folder: string, files: Files): Files =>
  Object.fromEntries(Object.entries(files).map(([path, content]) => [`${folder}/${path}`, content]));
const getRules = async (source: ProgramSource) => hashRules(await loadProgram({ data: "data", ...source }));

test("a call with `project` keeps its published rules hash", async (t) => {
  enterProject(t, { ...JAVASCRIPT, ...placeIn("node_modules/dep", DEPENDENCY) });
  assert.equal(
    (await getRules({ program: "src/a.ts", project: true })).hash,
    "0x336da6ff1a988d40c184464a74b4f802284884531c5bf5df1025d7eeb3c8c557",
  );

  enterProject(t, PYTHON);
  assert.equal(
    (await getRules({ program: "src/a.py", project: true })).hash,
    "0xa0e37aeeab155f7d9f63793907353f6f167b31b37c4b079fdeada7ff905cbe5b",
  );
});

test("checkouts in different places give one hash, however their dependencies were installed", async (t) => {
  const installs = [
    placeIn("node_modules/dep", DEPENDENCY),
    placeIn("../node_modules/dep", DEPENDENCY),
    { ...placeIn("../linked", DEPENDENCY), "node_modules/dep": { link: "../../linked" } },
    {
      ...placeIn("node_modules/.pnpm/dep@1/node_modules/dep", DEPENDENCY),
      "node_modules/dep": { link: ".pnpm/dep@1/node_modules/dep" },
    },
  ];

  const hashes = new Set<string>();
  for (const install of installs) {
    const project = enterProject(t, { ...JAVASCRIPT, ...install, [`unrelated-${hashes.size}.js`]: "" });
    hashes.add((await getRules({ program: `${project}/src/a.ts`, data: `${project}/data` })).hash);
  }
  assert.equal(hashes.size, 1);
});

test("the hash covers all code and what steers imports, even among the data, but not the data's content", async (t) => {
  const cases = [
    [
      { ...JAVASCRIPT, ...placeIn("node_modules/dep", DEPENDENCY) },
      "src/a.ts",
      ["data/package.json", "data/plugin.js", "node_modules/dep/index.js"],
    ],
    [
      PYTHON,
      "src/a.py",
      ["src/helper.py", "data/own-1.dist-info/entry_points.txt", ".venv/lib/python3.12/site-packages/dep.py"],
    ],
  ] as const;

  for (const [files, program, covered] of cases) {
    enterProject(t, files);
    const identify = async () => [(await getRules({ program })).hash, await hashSource({ program, data: "data" })];

    for (const file of [...covered, "data/list.json"]) {
      const [rules, call] = await identify();
      writeFiles({ [file]: "{ }" });
      const [rulesAfter, callAfter] = await identify();
      assert.deepEqual([rulesAfter !== rules, callAfter !== call], [file !== "data/list.json", true], file);
    }
  }
});

test("only a project that could run its data gets that caveat", async (t) => {
  enterProject(t, {
    "data/list.txt": "",
    "plain.js": 'require("./empty.js"); require(process.argv[2]);',
    "empty.js": "",
    "evals.js": 'require("./helper.js");',
    "helper.js": 'eval(require("fs").readFileSync("data/list.txt", "utf8"));',
    "plain.py": "import empty",
    "empty.py": "",
    "evals.py": "exec(open('data/list.txt').read())",
  });

  for (const program of ["plain.js", "plain.py"])
    assert.deepEqual((await getRules({ program, env: { PYTHONPATH: "data" } })).runnableData, []);
  for (const program of ["evals.js", "evals.py"])
    assert.deepEqual((await getRules({ program })).runnableData, ["data/list.txt"]);

  const { manifest, files } = await loadProgram({ program: "plain.js", data: "data" });
  const text = new TextDecoder().decode(files.get(manifest.program));
  const forgeries = [
    `import "./data/list.txt";${text}`,
    text.replace(/\);\n$/, ');import("./data/list.txt");\n'),
    text.replace('"path":', '"__proto__": {}, "path":'),
  ];
  for (const forged of forgeries)
    assert.deepEqual(hashRules({ manifest, files: new Map(files).set(manifest.program, utf8(forged)) }).runnableData, [
      "data/list.txt",
    ]);
});

test("a call's identity changes with where a link or a tsconfig.json's base leads", async (t) => {
  const rounds = { "rounds/1.js": "", "rounds/2.js": "", "current.js": { link: "rounds/1.js" } };
  enterProject(t, {
    ...rounds,
    "a.ts": 'import "./current.js";',
    "tsconfig.json": '{ "extends": "./base.json" }',
    "base.json": "{}",
  });
  const identify = () => hashSource({ program: "a.ts", data: "rounds", project: true });

  const hashes = [await identify()];
  rmSync("current.js");
  writeFiles({ "current.js": { link: "rounds/2.js" } });
  hashes.push(await identify());
  writeFiles({ "base.json": '{ "compilerOptions": { "target": "es5" } }' });
  assert.equal(new Set([...hashes, await identify()]).size, 3);
});

test("Python imports no archive that counts as data, and a leftover cache changes no hash", async (t) => {
  const zip = zipSync({ "rule.py": utf8("print(1)") });
  enterProject(t, { "a.py": "import sys\nsys.path.append(sys.argv[1])\nimport rule", "data/list.txt": "" });
  const run = async (name: string) =>
    (await preview({ program: "a.py", files: { [name]: zip }, args: [name] })).exitCode;
  assert.deepEqual([await run("code.zip"), await run("book.xlsx")], [0, 1]);

  const { hash } = await getRules({ program: "a.py" });
  writeFiles({ "data/old/__pycache__/a.pyc": "" });
  assert.equal((await getRules({ program: "a.py" })).hash, hash);
});
