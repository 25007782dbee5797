// Runs the static analyzer Slither on the contracts, and compares its findings with the answers in the docs.
import { execFileSync } from "node:child_process";
import { existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { root } from "../lib/workspace.ts";
import { type Figures, runPart } from "./part.ts";
import { readSources, runCompiler } from "./solidity.ts";

const VERSION = "0.11.6";
const REQUIREMENTS = [`slither-analyzer==${VERSION}`, "crytic-compile==0.4.2"];
const ANSWERS = "docs/security/slither.md";

/** A row of the answers: detector, place, count and answer. */
const ROW = /^\| `([\w-]+)` \| `([^`]+)` \| (\d+) \| \S.* \|$/gm;

type Element = {
  readonly name: string;
  readonly type_specific_fields?: { readonly parent?: Element };
};

export type Finding = {
  readonly check: string;
  readonly impact: string;
  readonly description: string;
  readonly elements: readonly Element[];
};

function install(): string {
  const prefix = join(root, ".cache", `slither-${VERSION}`);
  const program = join(prefix, "bin", "slither");
  if (existsSync(program)) return program;

  try {
    execFileSync("python3", ["-m", "venv", prefix]);
    execFileSync(join(prefix, "bin", "pip"), ["install", "--quiet", "--no-compile", ...REQUIREMENTS]);
  } catch (cause) {
    throw new Error(`Slither needs Python 3.10 or newer, with venv (Debian: python3-venv). ${cause}`, { cause });
  }
  return program;
}

/** Lays the contracts out as a built Hardhat project. Slither reads only the syntax trees, so no code is generated. */
function writeProject(folder: string): void {
  const sources = readSources(globSync("contracts/**/*.sol", { cwd: root }).sort());
  const output = runCompiler(sources, { outputSelection: { "*": { "": ["ast"], "*": ["abi"] } } });
  const broken = output.errors?.find(({ severity }) => severity === "error");
  if (broken !== undefined) throw new Error(broken.formattedMessage);

  const empty = { object: "", sourceMap: "" };
  for (const contract of Object.values(output.contracts ?? {}).flatMap(Object.values))
    contract.evm = { bytecode: empty, deployedBytecode: empty };

  const { version } = JSON.parse(readFileSync(join(root, "node_modules/solc/package.json"), "utf8"));
  const build = { solcVersion: version, input: { language: "Solidity", settings: { viaIR: true } }, output };
  const files = new Map(sources)
    .set("hardhat.config.js", "")
    .set("artifacts/build-info/all.json", JSON.stringify(build));
  for (const [name, text] of files) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
}

function analyze(): readonly Finding[] {
  const program = install();
  const folder = mkdtempSync(join(tmpdir(), "quorate-slither-"));
  try {
    writeProject(folder);
    const project = [".", "--compile-force-framework", "hardhat", "--ignore-compile", "--npx-disable"];
    const report = ["--include-paths", `${folder}/contracts/`, "--fail-none", "--json", "report.json"];

    // Without Hardhat on the path, Slither takes the default layout.
    const env = { PATH: dirname(program), HOME: folder, PYTHONHASHSEED: "0" };
    execFileSync(program, [...project, ...report], { cwd: folder, env, stdio: "pipe", maxBuffer: 2 ** 28 });
    return JSON.parse(readFileSync(join(folder, "report.json"), "utf8")).results.detectors ?? [];
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** The contract and member that an element is in. */
function locate(element: Element | undefined): readonly string[] {
  if (element === undefined) return [];
  return [...locate(element.type_specific_fields?.parent), element.name].slice(0, 2);
}

/** Lists the findings without an answer, and the answers without a finding. Remarks on style share one by detector. */
export function compareAnswers(findings: readonly Finding[], page: string): readonly string[] {
  const answered = [...page.matchAll(ROW)].map((row) => row.slice(1).join(" "));
  const groups = Map.groupBy(findings, ({ check, impact, elements }) => {
    const isStyle = impact === "Informational" || impact === "Optimization";
    return `${check} ${isStyle ? "*" : locate(elements[0]).join(".")}`;
  });
  const found = new Map([...groups].map(([name, group]) => [`${name} ${group.length}`, group]));

  const unanswered = [...found].filter(([row]) => !answered.includes(row));
  return [
    ...unanswered.map(
      ([row, group]) => `No answer to ${row}:\n${group.map(({ description }) => description).join("")}`,
    ),
    ...answered.filter((row) => !found.has(row)).map((row) => `No longer found: ${row}`),
  ];
}

function run(): Figures {
  const findings = analyze();
  const problems = compareAnswers(findings, readFileSync(join(root, ANSWERS), "utf8"));
  for (const problem of problems) console.error(problem);
  return { findings: findings.length, failed: problems.length };
}

await runPart(import.meta.url, {
  about: `Runs all detectors of Slither ${VERSION}, which it installs into .cache with Python. Each finding needs a row in ${ANSWERS}.`,
  least: {},
  pieces: () => [{ name: "contracts", sources: [ANSWERS], run }],
});
