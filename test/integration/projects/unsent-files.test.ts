// What a run looks for and doesn't get. Python's calls are seen by the engine, and JavaScript's by its launcher.
import assert from "node:assert/strict";
import { syncBuiltinESMExports } from "node:module";
import os from "node:os";
import { dirname } from "node:path";
import { test } from "node:test";
import { decodeName } from "@quorate/sandbox/internal/project";
import { runIsolated } from "@quorate/sandbox/node";
import { loadProgram, type ProgramSource, previewOwn } from "@quorate/sdk/node";
import { assertCode } from "@quorate/testkit";
import { enterProject, preview, readSent } from "./project-folder.ts";

const FILES = {
  "list.txt": "planted",
  "old.csv": "planted",
  "in/a.csv": "",
  "in/b.csv": "planted",
  "results/old.csv": "planted",
  ".env": "planted",
  "secrets.json": '"planted"',
  "account.json": '"-----BEGIN PRIVATE KEY----- planted"',
  "../above.txt": "planted",
  "../lib/list.txt": "planted",
};

const stops = (path: string): RegExp =>
  new RegExp(`^stops: The program looks for ${path}, which wasn't sent\\. If it holds no secret`);

/** What the program does in Python and in JavaScript, and what the user is told. */
const CASES: readonly (readonly [python: string, javascript: string, told: RegExp])[] = [
  ["os.path.exists('list.txt')", "fs.existsSync('list.txt')", stops("list.txt")],
  ["os.path.exists('nothing.txt')", "fs.existsSync('nothing.txt')", /^$/],
  ["open('old.csv', 'a')", "fs.appendFileSync('old.csv', '')", stops("old.csv")],
  ["open(os.path.realpath('old.csv'), 'w')", "fs.writeFileSync('old.csv', '')", /^$/],
  ["open('results/new.csv', 'w')", "fs.writeFileSync('results/new.csv', '')", stops("results/")],
  ["os.makedirs('results', exist_ok=True)", "fs.mkdirSync('results', { recursive: true })", /^$/],
  ["os.path.exists('results') or os.mkdir('results')", "fs.existsSync('results') || fs.mkdirSync('results')", /^$/],
  ["print(os.listdir('in'))", "print(fs.readdirSync('in'))", /^stops: .* a folder, where it doesn't find in\/b\.csv\./],
  [
    "print(os.listdir(os.path.abspath('..')))",
    "print(fs.readdirSync('..'))",
    /^stops: .* doesn't find \.\.\/above\.txt and \.\.\/lib\./,
  ],
  [
    "os.listdir(os.path.expanduser('~'))",
    "fs.readdirSync(require('os').homedir())",
    /^stops: The program looks for ~, which only your computer has\./,
  ],
  ["os.path.exists('.env')", "fs.existsSync('.env')", /^$/],
  [
    "print(os.path.exists('.env'))",
    "print(fs.existsSync('.env'))",
    /^stops: The program looks for \.env, which is hidden(?!.*data)/,
  ],
  [
    "os.path.exists('secrets.json')",
    "try { require('./secrets.json') } catch {}",
    /^stops: .*may hold a secret(?!.*data)/,
  ],
  ["os.path.exists('../above.txt')", "fs.existsSync('../above.txt')", stops("../above.txt")],
  [
    "os.path.exists(sys.argv[1] + '/in/a.csv')",
    "fs.existsSync(process.argv[2] + '/in/a.csv')",
    /^stops: .*Use a relative path/,
  ],
  ["os.path.exists(os.path.abspath('../lib/list.txt'))", "fs.existsSync('../lib/list.txt')", stops("../lib/list.txt")],
  [
    "os.path.exists(os.path.expanduser('~/above.txt'))",
    "fs.existsSync(require('os').homedir() + '/above.txt')",
    /^stops: .* ~\/above\.txt, which only your computer has/,
  ],
  ["os.path.exists('account.json')", "fs.existsSync('account.json')", /^stops: .*may hold a secret(?!.*data)/],
  ["os.mkdir('results')", "fs.mkdirSync('results')", /^stops: .* doesn't find results\/old\.csv\./],
  [
    "os.mkdir('results'); open('results/old.csv', 'w')",
    "fs.mkdirSync('results'); fs.writeFileSync('results/old.csv', '')",
    /^$/,
  ],
  [
    "print(os.environ.get('RATE'), os.getenv('UNSET'))",
    "print(process.env.RATE, process.env['UNSET'])",
    /^stops: Your shell sets RATE, but /,
  ],
  ["print(sys.stdin.read())", "print(fs.readFileSync(0).length)", /^stops: The program reads standard input/],
  ["os.path.exists('/etc/passwd')", "fs.existsSync('/etc/passwd')", /^$/],
  ["os.mkdir('tmp')", "fs.mkdirSync('tmp')", /^Files that are written to tmp\/ don't come back/],
  [
    "[os.path.exists(f'{n:01000}') for n in range(4100)]",
    "for (n = 0; n < 4100; n++) fs.existsSync(String(n).padStart(1000))",
    /too many paths/,
  ],
];

function tell(source: ProgramSource): Promise<string> {
  return preview(source).then(
    ({ warnings, errors }) => warnings + errors,
    (error) => `${error.code === "PROJECT_INCOMPLETE" ? "stops" : error.code}: ${error.message}`,
  );
}

for (const [python, javascript, told] of CASES) {
  test(`checks a program that calls ${python}`, async (t) => {
    const programs = { "a.py": `import os, sys\n${python}`, "a.js": `const fs = require("fs");\n${javascript}` };
    const project = enterProject(t, { ...FILES, ...programs });
    t.mock.property(process, "env", { HOME: dirname(project), RATE: "2" });
    t.mock.method(os, "homedir", () => dirname(project));
    syncBuiltinESMExports();
    t.after(() => {
      t.mock.reset();
      syncBuiltinESMExports();
    });

    for (const program of Object.keys(programs)) {
      const source = { program, data: "in/a.csv", args: [project] };
      assert.match(await tell(source), told, program);
      assert.doesNotMatch(await readSent(source), /planted/);
    }
  });
}

test("data above the working directory keeps its place, and a file can be given another", async (t) => {
  const programs = {
    "scripts/a.py": "print(open('../in/a.csv').read(), open('b.csv').read())\nopen('../in/c.csv', 'w')",
    "scripts/a.js": `const fs = require("fs"); fs.writeFileSync("../in/c.csv", "");
      console.log(fs.readFileSync("../in/a.csv", "utf8"), fs.readFileSync("b.csv", "utf8"));`,
  };
  const project = enterProject(t, { ...programs, "in/a.csv": "a", "../b.csv": "b" });
  process.chdir("scripts");

  for (const program of ["a.py", "a.js"]) {
    const result = await preview({ program, data: ["../in", `b.csv=${project}/../b.csv`] });
    assert.deepEqual([result.text, result.files], ["a b\n", { "in/c.csv": "" }], program);
  }
});

test("naming a folder or all of its files gives one package", async (t) => {
  enterProject(t, { "a.js": "", "in/a.csv": "", "in/may/b.csv": "", "in/empty/": "" });

  const byFiles = await readSent({ program: "a.js", data: ["in/a.csv", "in/may/b.csv", "in/empty"] });

  assert.equal(await readSent({ program: "a.js", data: "in" }), byFiles);
});

test("a file that's written above the project never replaces one in it", async (t) => {
  const programs = {
    "a.py":
      "import os, sys\nfor path in sys.argv[1:]:\n  os.makedirs(os.path.dirname(path), exist_ok=True); open(path, 'w')",
    "a.js": `const fs = require("fs"); for (const path of process.argv.slice(2)) {
      fs.mkdirSync(require("path").dirname(path), { recursive: true }); fs.writeFileSync(path, ""); }`,
  };
  enterProject(t, programs);

  for (const program of Object.keys(programs)) {
    for (const name of ["r.txt", "out/r.txt"]) {
      const { exitCode, errors } = await preview({ program, args: [`./${name}`, `../${name}`] });
      assert.match(`${exitCode} ${errors}`, /^1 .* written above it too/, `${program} ${name}`);
    }
    assert.deepEqual((await preview({ program, args: ["out/a", "../out/b"] })).files, { "out/a": "", "out/b": "" });
  }
});

test("a secret is sent only if it's named, and with a warning", async (t) => {
  const keys = { "in/c.json": FILES["account.json"], "in/d.asc": "-----BEGIN PGP PRIVATE KEY BLOCK-----" };
  const secrets = { ...keys, "in/.env": "planted", "in/deployerKey.json": "planted" };
  const links = { "in/list.csv": { link: "../.env" }, "in/loop": { link: "." } };
  enterProject(t, {
    ...FILES,
    ...secrets,
    ...links,
    "a.js": "const DB_PASSWORD = 'hunter22'; require('./b.js');",
    "b.js": "",
  });

  const tasks = [{ args: [], files: { "wallet.json": "", "login.json": '{"access_token":"hunter22"}' } }];
  const { files, notes = [], sends } = await loadProgram({ program: "a.js", data: ["in", ".env"] }, { tasks });
  assert.deepEqual([...files.keys()].map(decodeName), ["quorate-project.js", ".env", "in/a.csv", "in/b.csv"]);
  assert.match(sends ?? "", /tasks' files: wallet\.json, login\.json/);

  const listWarned = (text: string) => notes.filter((note) => note.includes(text)).map((note) => note.split(" ")[0]);
  assert.deepEqual(listWarned("isn't sent"), [
    "in/c.json",
    "in/d.asc",
    "in/deployerKey.json",
    "in/list.csv",
    "in/loop",
  ]);
  assert.deepEqual(listWarned("It's sent"), [".env", "a.js", "wallet.json", "login.json"]);
});

test("only a preview asks an isolated run for its trace", async (t) => {
  enterProject(t, { "a.js": 'require("fs").existsSync("b");' });
  const pkg = await loadProgram({ program: "a.js" });

  assert.ok(!("trace" in (await runIsolated(pkg, { isolation: "process" }))));
  assert.partialDeepStrictEqual(await previewOwn(pkg, t.signal), { trace: ['["missed","/project/b"]'] });
});

test("refuses what a project can't send or run", async (t) => {
  const project = enterProject(t, { ...FILES, "a.js": "", "../c.js": "", "c.js": { link: "../c.js" } });
  const cases: readonly (readonly [Partial<ProgramSource>, string, RegExp])[] = [
    [{ data: "." }, "USAGE_FILE", /whole project/],
    [{ data: `${project}/../above.txt=list.txt` }, "USAGE_FILE", /outside the project/],
    [{ data: ["list.txt", "list.txt=old.csv"] }, "USAGE_FILE", /Two files would be list\.txt/],
    [{ localFiles: false }, "USAGE_FILE", /pass its content with the request/],
    [{ program: "b.js" }, "USAGE_FILE", /no file b\.js/],
    [{ program: "c.js" }, "USAGE_FILE", /Name \.\.\/c\.js instead/],
    [{ program: "list.txt" }, "USAGE_RUNTIME", /list\.txt can't run here/],
    [{ settings: { seats: "1" } }, "USAGE_PROGRAM", /for ready programs/],
  ];

  for (const [source, code, message] of cases)
    assert.match((await assertCode(loadProgram({ program: "a.js", ...source }), code)).message, message);
});
