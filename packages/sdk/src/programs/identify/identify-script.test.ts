import assert from "node:assert/strict";
import { test } from "node:test";
import { type Manifest, utf8 } from "@quorate/core/internal";
import { buildManifest, buildPackage, buildRequest, testDomain, testHash } from "@quorate/testkit";
import { findUnmetRequirement } from "../../verify/compare/program.ts";
import { type IdentifiedProgram, identifyProgram } from "./identify-program.ts";
import { type KnownInterpreter, knownInterpreters } from "./interpreters.ts";

const findInterpreter = (name: string) =>
  knownInterpreters.find(({ title, engine }) => title.startsWith(name) && engine === undefined) as KnownInterpreter;
const [python, ruby] = [findInterpreter("Python"), findInterpreter("Ruby")];

function share(cids: Readonly<Record<string, string>>): Pick<Manifest, "shared"> {
  return { shared: Object.fromEntries(Object.entries(cids).map(([name, cid]) => [name, { cid, bytes: 1 }])) };
}

function identify(
  { program, args, files }: KnownInterpreter,
  script: string,
  changes: Partial<Manifest> = {},
): IdentifiedProgram {
  const started = { engine: { name: "wasi-p1", version: "1.3.0" }, program, args: [...args, script, "a"] } as const;
  const manifest = buildManifest({ ...started, ...share(files), ...changes });
  return identifyProgram({ manifest, files: new Map([script, "lib"].map((name) => [name, utf8("1")])) });
}

const oldEngine = { engine: { name: "wasi-p1", version: "1.2.0" } } as const;

test("names the script that a known interpreter starts, and the other code beside it", () => {
  const expected = {
    kind: "custom",
    file: "main.py",
    language: python.title,
    loadsModules: true,
    mayHaveHiddenFiles: false,
  };
  const found = identify(python, "main.py", oldEngine);
  assert.partialDeepStrictEqual(found, expected);
  assert.deepEqual(found.kind === "custom" && [found.args, found.otherCode], [["a"], ["lib"]]);

  for (const [name, mayHaveHiddenFiles] of [
    ["lib", false],
    ["unseen", true],
  ] as const)
    assert.partialDeepStrictEqual(identify(python, "data/main.py", share({ ...python.files, [name]: "cid" })), {
      mayHaveHiddenFiles,
    });
  assert.partialDeepStrictEqual(identify(python, "main.py", { program: "lib" }), {
    file: "lib",
    language: "WebAssembly",
  });
  assert.equal(identify(python, "main.py", share({ ...python.files, [python.program]: "cid" })).kind, "hidden");
});

for (const [what, interpreter, script, changes] of [
  ["on another engine", python, "main.py", { engine: { name: "quickjs", version: "1.3.0" } }],
  [
    "under another name",
    python,
    "main.py",
    { program: "other", ...share({ ...python.files, other: `${python.files[python.program]}` }) },
  ],
  ["with another startup file", python, "main.py", share({ ...python.files, "python-start": "cid" })],
  ["with other arguments before the script", python, "main.py", { args: ["-c", "main.py"] }],
  ["with a script that looks like an option", ruby, "-e", {}],
  ["with a script in its built-in folder", ruby, "usr/main.rb", {}],
  ["with a script that its engine looks for elsewhere", ruby, "data/main.rb", oldEngine],
] as const) {
  test(`names no script for an interpreter ${what}`, () => {
    assert.deepEqual(identify(interpreter, script, changes), { kind: "unidentified", reason: "interpreter" });
  });
}

test("a required program says why it's unmet, and only a rules hash excuses variables", () => {
  const pkg = buildPackage({ env: { A: "1" } });
  const script = identifyProgram(pkg);
  assert.ok(script.kind === "custom");
  const find = (program: IdentifiedProgram, rules?: string) =>
    findUnmetRequirement(
      { ...testDomain, program: script.sha256, rules },
      { ...testDomain, requester: buildRequest().requester, program, pkg, isWhole: true },
    )?.code;

  assert.match(`${find({ kind: "hidden" })}`, /programHidden/);
  assert.match(`${find({ kind: "unidentified", reason: "engine" })}`, /programUnidentified/);
  assert.match(`${find(script)}`, /programEnvironment/);
  assert.equal(find(script, testHash(1)), undefined);
});

test("a launcher only stands for its script on the engine that it's known on", () => {
  for (const launched of knownInterpreters.filter(({ engine }) => engine !== undefined)) {
    const [name, version] = (launched.engine as string).split("@") as [Manifest["engine"]["name"], string];
    assert.partialDeepStrictEqual(identify(launched, "main", { engine: { name, version } }), { file: "main" });
    assert.notEqual(identify(launched, "main", { engine: { name, version: "9" } }).kind, "custom");
  }
});
