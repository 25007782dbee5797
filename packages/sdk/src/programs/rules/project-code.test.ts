import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "@quorate/core/internal";
import {
  JAVASCRIPT_LAUNCHER,
  LAUNCHER_FILES,
  type Project,
  PYTHON_LAUNCHER,
  writeProgram,
} from "@quorate/sandbox/internal/project";
import { buildManifest } from "@quorate/testkit";
import type { IdentifiedJob } from "./coverage.ts";
import { listRunnableData } from "./data-as-code.ts";
import { listProjectCode } from "./project-code.ts";

const LAUNCHERS = { javascript: JAVASCRIPT_LAUNCHER, python: PYTHON_LAUNCHER };

/** A project with one data file. Its first file is its entry, unless `entry` says otherwise. */
function buildProject(
  language: Project["language"],
  files: readonly { readonly path: string; readonly source: string; readonly code?: string }[],
  { entry = files[0]?.path, launcher = LAUNCHERS[language], env = {} } = {},
): IdentifiedJob {
  const file = LAUNCHER_FILES[language];
  const engine = { name: language === "python" ? "wasi-p1" : "quickjs", version: "1" } as const;
  const source = writeProgram(launcher, { language, entry, files } as unknown as Project);

  return {
    manifest: buildManifest({ engine, program: file, env }),
    files: new Map([
      [file, source],
      ["a.txt", utf8("")],
    ]),
    program: { kind: "custom", file, language: language === "python" ? "Python 3" : "JavaScript" },
  } as unknown as IdentifiedJob;
}

const runsData = (job: IdentifiedJob): boolean => listRunnableData(job).includes("a.txt");
const main = (source: string) => [{ path: "main", source }];

test("a project's code is what would run: its entry, and every module but JSON", () => {
  const files = [
    { path: "entry.json", source: "entry" },
    { path: "lib.ts", source: "typed", code: "compiled" },
    { path: "data.json", source: "data" },
    { path: "a.dist-info/METADATA", source: "about" },
  ];
  assert.deepEqual(listProjectCode(buildProject("javascript", files)), ["entry", "compiled"]);
});

test("a project's code is unknown with another launcher, or an entry among its data", () => {
  const job = buildProject("javascript", main(""));

  for (const other of [
    buildProject("javascript", main(""), { launcher: `${JAVASCRIPT_LAUNCHER};` }),
    buildProject("javascript", main(""), { entry: "a.txt" }),
    { ...job, files: new Map() },
  ])
    assert.equal(listProjectCode(other), undefined);
});

test("only evaluating text runs a project's data, since no import or variable reaches it", () => {
  const env = { PYTHONPATH: "." };
  assert.deepEqual(
    ["require(name)", "eval(text)"].map((source) => runsData(buildProject("javascript", main(source)))),
    [false, true],
  );
  assert.deepEqual(
    ["print(1)", "exec(text)"].map((source) => runsData(buildProject("python", main(source), { env }))),
    [false, true],
  );
});

test("WebAssembly loads no data as code", () => {
  const job = buildProject("javascript", main("eval(text)"));
  assert.equal(
    runsData({ ...job, program: { ...job.program, language: "WebAssembly" } as IdentifiedJob["program"] }),
    false,
  );
});
