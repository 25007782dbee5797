import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "@quorate/core";
import { hashRules } from "@quorate/sdk/certificates";
import { hashSource } from "@quorate/sdk/internal/node";
import { enterProject, type Files, installInVenv, loadProject, type Source, writeFiles } from "./project-folder.ts";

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
const getRules = async (source: Source) => hashRules(await loadProject({ data: "data", ...source }));

test("published rules hashes stay valid", async (t) => {
  enterProject(t, { ...JAVASCRIPT, ...placeIn("node_modules/dep", DEPENDENCY) });
  assert.equal(
    (await getRules({ program: "src/a.ts" })).hash,
    "0x33dc02a5d8234312d9f150ccfc35e0d1b50de86bb637c235df81b8c684310697",
  );

  enterProject(t, PYTHON);
  assert.equal(
    (await getRules({ program: "src/a.py" })).hash,
    "0xff8107eb785c056fd8b201b6e9978a9a0bb3827a0f15a0586fe7774e0ad1449f",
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
    const identify = async () => [
      (await getRules({ program })).hash,
      await hashSource({ program, data: "data", project: true }),
    ];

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
    "plain.js": "require(process.argv[2]);",
    "evals.js": 'require("./helper.js");',
    "helper.js": 'eval(require("fs").readFileSync("data/list.txt", "utf8"));',
    "plain.py": "print(1)",
    "evals.py": "exec(open('data/list.txt').read())",
  });

  for (const program of ["plain.js", "plain.py"]) assert.deepEqual((await getRules({ program })).runnableData, []);
  for (const program of ["evals.js", "evals.py"])
    assert.deepEqual((await getRules({ program })).runnableData, ["data/list.txt"]);

  const { manifest, files } = await loadProject({ program: "plain.js", data: "data" });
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
