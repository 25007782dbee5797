// What a run looks for and doesn't get. Python's calls are seen by the engine, and JavaScript's by its launcher.
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCode } from "@quorate/testkit";
import { enterProject, loadProject, preview, readSent, type Source } from "./project-folder.ts";

const FILES = {
  "list.txt": "planted",
  "old.csv": "planted",
  "in/a.csv": "",
  "in/b.csv": "planted",
  "results/old.csv": "planted",
  ".env": "planted",
  "secrets.json": '"planted"',
  "../above.txt": "planted",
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
  [
    "os.path.exists('results') or os.mkdir('results')",
    "fs.existsSync('results') || fs.mkdirSync('results')",
    /^The program looks into results\/, .* old\.csv/,
  ],
  ["os.listdir('in')", "fs.readdirSync('in')", /^The program looks into in\/, where it doesn't find b\.csv\./],
  ["os.path.exists('.env')", "fs.existsSync('.env')", /^The program looks for \.env, which is hidden(?!.*data)/],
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
  ["os.path.exists('/etc/passwd')", "fs.existsSync('/etc/passwd')", /^$/],
  ["os.mkdir('tmp')", "fs.mkdirSync('tmp')", /^Files that are written to tmp\/ don't come back/],
  [
    "[os.path.exists(f'{n:0200}') for n in range(2000)]",
    "for (n = 0; n < 2000; n++) fs.existsSync(String(n).padStart(200))",
    /too many paths/,
  ],
];

function tell(source: Source): Promise<string> {
  return preview(source).then(
    ({ warnings, errors }) => warnings + errors,
    (error) => `${error.code === "PROJECT_INCOMPLETE" ? "stops" : error.code}: ${error.message}`,
  );
}

for (const [python, javascript, told] of CASES) {
  test(`checks a program that calls ${python}`, async (t) => {
    const programs = { "a.py": `import os, sys\n${python}`, "a.js": `const fs = require("fs");\n${javascript}` };
    const project = enterProject(t, { ...FILES, ...programs });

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

test("a secret is sent only if it's named, and with a warning", async (t) => {
  enterProject(t, {
    ...FILES,
    "a.js": "",
    "in/.env": "planted",
    "in/key.csv": { link: "../.env" },
    "in/loop": { link: "." },
  });

  const { files, notes } = await loadProject({ program: "a.js", data: ["in", ".env"] });
  assert.equal(files.size, 4);
  assert.match(notes?.join("\n") ?? "", /^in\/key\.csv isn't sent.*\nin\/loop isn't sent.*\n\.env is sent as data/);
});

test("refuses what a project can't send or run", async (t) => {
  const project = enterProject(t, { ...FILES, "a.js": "", "a.rb": "" });
  const cases: readonly (readonly [Partial<Source>, string, RegExp])[] = [
    [{ data: "." }, "USAGE_FILE", /whole project/],
    [{ data: `${project}/../above.txt` }, "USAGE_FILE", /outside the project/],
    [{ data: ["list.txt", "list.txt=old.csv"] }, "USAGE_FILE", /Two files would be list\.txt/],
    [{ localFiles: false }, "USAGE_FILE", /reads local files/],
    [{ program: "b.js" }, "USAGE_FILE", /no file b\.js/],
    [{ program: "a.rb" }, "USAGE_RUNTIME", /a\.rb is none of them/],
    [{ settings: { seats: "1" } }, "USAGE_PROGRAM", /for ready programs/],
  ];

  for (const [source, code, message] of cases)
    assert.match((await assertCode(loadProject({ program: "a.js", ...source }), code)).message, message);
});
