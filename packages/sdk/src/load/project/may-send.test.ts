// Through `collectProject`, whose collectors have to ask for every import.
import assert from "node:assert/strict";
import { basename } from "node:path";
import { test } from "node:test";
import { enterProject, PRIVATE_KEY } from "../../testing/project-folder.ts";
import { SOURCE_SPELLING } from "../spelling.ts";
import { collectProject } from "./collect-project.ts";
import { describeStops } from "./describe-gaps.ts";
import { readLayout } from "./read-layout.ts";

const collect = (program: string, data: readonly string[] = []) =>
  collectProject(readLayout({ program, data, project: true }, { spelling: SOURCE_SPELLING }), SOURCE_SPELLING);

/** The files whose content is in the package. */
async function listSent(program: string, ...data: readonly string[]): Promise<readonly string[]> {
  const { project } = await collect(program, data);
  const sent = project.files.filter(({ source }) => source !== undefined);
  return sent.map(({ path }) => path.replace("/project/", "")).sort();
}

const requireAll = (...names: readonly string[]): string => names.map((name) => `require("${name}");`).join("\n");

for (const [ending, importAll] of [
  ["js", (...names: readonly string[]) => requireAll(...names.map((name) => `./${name}.js`))],
  ["py", (...names: readonly string[]) => `import ${names.join(", ")}`],
] as const) {
  test(`a program in .${ending} brings its modules, but no secret or file from outside that isn't named`, async (t) => {
    const files = {
      main: importAll("lib", "passwords", "signer", "alias", "outside"),
      lib: importAll("deep"),
      deep: "",
      passwords: "",
      signer: `"${PRIVATE_KEY}"`,
      ".hidden": "",
      "../above": "",
      alias: { link: `.hidden.${ending}` },
      outside: { link: `../above.${ending}` },
    };
    enterProject(t, Object.fromEntries(Object.entries(files).map(([name, content]) => [`${name}.${ending}`, content])));
    const list = async (...data: string[]) =>
      (await listSent(`main.${ending}`, ...data)).map((path) => path.slice(0, -3));

    assert.deepEqual(await list(), ["deep", "lib", "main"]);
    assert.deepEqual(await list(`passwords.${ending}`), ["deep", "lib", "main", "passwords"]);
  });

  test(`a script in .${ending} among the data brings no other file, unless the program imports it`, async (t) => {
    const [plain, using, tool, config] = ["plain", "using", "api_key", "config"].map((name) => `${name}.${ending}`) as [
      string,
      string,
      string,
      string,
    ];
    enterProject(t, { [plain]: "", [using]: importAll("api_key"), [tool]: importAll("config"), [config]: "" });

    assert.deepEqual(await listSent(plain, tool), [tool, plain]);
    assert.deepEqual(await listSent(using, tool), [tool, config, using]);
  });
}

test("a link that is named like a secret isn't followed to an ordinary module", async (t) => {
  enterProject(t, { "main.py": "import secrets_dir.lib", "real/lib.py": "", secrets_dir: { link: "real" } });
  assert.deepEqual(await listSent("main.py"), ["main.py"]);
});

test("JSON is sent as code if it's imported, unless it's named as data", async (t) => {
  enterProject(t, { "main.js": requireAll("./a.json", "./b.json"), "a.json": "1", "b.json": "1" });
  assert.deepEqual(await listSent("main.js", "b.json"), ["a.json", "main.js"]);
});

test("an installed package brings all of its own files, and none of the project's", async (t) => {
  enterProject(t, {
    "main.js": requireAll("dep"),
    "config.js": "",
    "node_modules/dep/index.js": requireAll("./password.js", "../../config.js"),
    "node_modules/dep/password.js": "",
  });
  assert.deepEqual(await listSent("main.js"), ["main.js", "node_modules/dep/index.js", "node_modules/dep/password.js"]);
});

test("a linked package brings no secret", async (t) => {
  enterProject(t, {
    "main.js": requireAll("dep"),
    "node_modules/dep": { link: "../../dep" },
    "../dep/index.js": requireAll("./lib.js", "./password.js", "../above.js"),
    "../dep/lib.js": "",
    "../dep/package.json": "{}",
    "../dep/password.js": "",
    "../above.js": "",
  });
  assert.deepEqual(await listSent("main.js"), [
    "main.js",
    ...["index.js", "lib.js", "package.json"].map((name) => `node_modules/dep/${name}`),
  ]);
});

test("no message advises sending a secret", (t) => {
  enterProject(t, { "note.txt": PRIVATE_KEY });
  const gaps = ["a.csv", "wallet.json", "note.txt"].map((path) => ({ kind: "unsent", path }) as const);
  const [advice = "", ...others] = describeStops(gaps, SOURCE_SPELLING);

  assert.match(advice, /a\.csv/);
  assert.doesNotMatch(advice, /wallet|note/);
  assert.deepEqual(
    others.map((text) => text.includes("may hold a secret")),
    [true, true],
  );
});

test("a module that is built into Node isn't a file", async (t) => {
  enterProject(t, { "main.js": requireAll("#fs"), "package.json": JSON.stringify({ imports: { "#fs": "fs" } }) });
  const { code } = await collect("main.js");
  assert.deepEqual(
    Array.from(code, (file) => basename(file)),
    ["main.js"],
  );
});
