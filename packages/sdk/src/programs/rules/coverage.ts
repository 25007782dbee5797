// Everything that a requester chooses about a job. Each part is either harmless, or it's a rule: the rules hash covers
// it, and the verdict names it unless the reader requires it. A new member of the manifest, limit or setting doesn't
// compile until it's here. Published hashes depend on these keys and values, so neither may change for an existing job.
import type { Manifest, Package, RunLimits } from "@quorate/core/internal";
import { nativeFormat, type Program, programOfHash, type ReadySetting, settingsOf } from "@quorate/programs/internal";
import { sha256 } from "viem";
import { listOwnVariables } from "../../chain/origins/variables.ts";
import { isDataFile } from "../identify/data-files.ts";
import type { IdentifiedProgram } from "../identify/identify-program.ts";
import { formatEngine, isReadyEngine } from "./engines.ts";

/** A job whose program is known. */
export type IdentifiedJob = Package & { readonly program: Extract<IdentifiedProgram, { kind: "ready" | "custom" }> };

/** A part of a job. */
export type JobPart = Exclude<keyof Manifest | keyof Package, "manifest" | "limits"> | keyof RunLimits;

/** What a verdict calls a rule. */
export type RuleTopic =
  | "engine"
  | "settings"
  | "environment"
  | "standardInput"
  | "tasks"
  | "interpreter"
  | "files"
  | "limits";

/** A choice that can change a job's result. `value` is JSON. */
export type Rule = { readonly part: JobPart; readonly topic: RuleTopic; readonly value: unknown };

/** `read` returns undefined if the job doesn't make the choice. */
type Treatment = "harmless" | { readonly topic: RuleTopic; read(job: IdentifiedJob): unknown };

const rule = (topic: RuleTopic, read: (job: IdentifiedJob) => unknown): Treatment => ({ topic, read });
const always = (treatment: Treatment) => ({ ready: treatment, custom: treatment });

// Ready programs catch no errors, so a limit can only make them fail. Custom code can catch one, and limits also seed
// the random numbers of WebAssembly.
const limit = (name: keyof RunLimits) =>
  ({ ready: "harmless", custom: rule("limits", ({ manifest }) => manifest.limits[name]) }) as const;

const PARTS: Readonly<Record<JobPart, Readonly<Record<"ready" | "custom", Treatment>>>> = {
  // It has only one value.
  version: always("harmless"),
  engine: {
    ready: rule("engine", ({ manifest: { engine } }) => (isReadyEngine(engine) ? undefined : formatEngine(engine))),
    custom: rule("engine", ({ manifest }) => formatEngine(manifest.engine)),
  },
  // The file's name, which custom code can read, and which seeds its random numbers.
  program: { ready: "harmless", custom: rule("files", ({ program }) => program.file) },
  args: {
    ready: rule("settings", (job) =>
      toRecord(listDecidingSettings(getReadyProgram(job), settingsOf(job.program.args))),
    ),
    custom: rule("settings", ({ program: { args } }) => (args.length === 0 ? undefined : args)),
  },
  // The other variables hold origins, whose own check adds a caveat if custom code has one that the reader left open.
  // A ready program only has those, and the note about its table, which table-rules.ts covers.
  env: { ready: "harmless", custom: rule("environment", ({ manifest }) => toRecord(listOwnVariables(manifest))) },
  stdin: always(rule("standardInput", ({ manifest }) => manifest.stdin)),
  tasks: always(rule("tasks", ({ manifest }) => manifest.tasks)),
  shared: always(rule("interpreter", readSharedCode)),
  files: { ready: rule("files", readFormatsByName), custom: rule("files", readFiles) },
  fuel: limit("fuel"),
  memoryBytes: limit("memoryBytes"),
  outputBytes: limit("outputBytes"),
  // Programs have no real clock, and a provider that runs out of time doesn't vote.
  wallTimeMs: always("harmless"),
};

/**
 * - `rule`: any value can change the result.
 * - `ruleUnlessDefault`: the same, but its `otherwise` is a value, which equals leaving the setting out.
 * - `seed`: it isn't known beforehand, and the check of the draw verifies it or adds a caveat.
 * - `table`: it says how the table is read, so it's covered with the table's options.
 */
const SETTINGS: Readonly<Record<ReadySetting, "rule" | "ruleUnlessDefault" | "seed" | "table">> = {
  candidates: "rule",
  cap: "rule",
  decimal: "rule",
  decimals: "ruleUnlessDefault",
  earlier: "rule",
  "equal-ranks": "ruleUnlessDefault",
  exclude: "rule",
  for: "rule",
  from: "seed",
  least: "ruleUnlessDefault",
  lower: "ruleUnlessDefault",
  method: "ruleUnlessDefault",
  most: "ruleUnlessDefault",
  "other-text": "ruleUnlessDefault",
  places: "ruleUnlessDefault",
  pool: "rule",
  previous: "rule",
  price: "rule",
  quorum: "rule",
  seats: "ruleUnlessDefault",
  seed: "seed",
  "skipped-ranks": "ruleUnlessDefault",
  ties: "rule",
  total: "rule",
  "total-line": "table",
  tree: "ruleUnlessDefault",
  twice: "ruleUnlessDefault",
  "weighted-ballots": "ruleUnlessDefault",
  weights: "rule",
  withdrawn: "rule",
};

/** In other letter case, these give the same result or none. */
const CASELESS: readonly ReadySetting[] = [
  "decimal",
  "equal-ranks",
  "exclude",
  "for",
  "lower",
  "method",
  "other-text",
  "seed",
  "skipped-ranks",
  "total-line",
  "tree",
  "twice",
  "weighted-ballots",
];

/** Spells a setting's value as ready programs read it. */
export function normalizeSetting(name: string, value: string = ""): string {
  return CASELESS.includes(name as ReadySetting) ? value.trim().toLowerCase() : value.trim();
}

/** Lists everything that can change a job's result, other than its program's source, its data and a draw's seed. */
export function listRules(job: IdentifiedJob): readonly Rule[] {
  return (Object.keys(PARTS) as JobPart[]).flatMap((part) => {
    const treatment = PARTS[part][job.program.kind];
    if (treatment === "harmless") return [];

    const value = treatment.read(job);
    return value === undefined ? [] : [{ part, topic: treatment.topic, value }];
  });
}

/** Lists the settings that are rules, as the program reads them, in the order of its options. */
export function listDecidingSettings(
  { options }: Program,
  settings: Readonly<Record<string, string>>,
): readonly (readonly [name: string, value: string])[] {
  return options.flatMap(({ name, otherwise }) => {
    const treatment = SETTINGS[name as ReadySetting];
    const value = normalizeSetting(name, settings[name]);
    const isDefault = value === "" || (treatment === "ruleUnlessDefault" && value === otherwise);
    return isDefault || treatment === "seed" || treatment === "table" ? [] : [[name, value] as const];
  });
}

/** Returns the catalog's entry for a job that ran a ready program. */
export function getReadyProgram({ program }: IdentifiedJob): Program {
  return programOfHash(program.sha256) as Program;
}

/** Lists the files of custom code whose content isn't a rule. */
export function listDataFiles({ manifest, files, program }: IdentifiedJob): readonly string[] {
  const names = new Set([...files.keys(), ...Object.keys(manifest.shared ?? {})]);
  return [...names].filter((name) => name !== program.file && isDataFile(name));
}

/** Data counts by name, and anything else by content too. */
function readFiles(job: IdentifiedJob): unknown {
  const { manifest, files, program } = job;
  const isOwnCode = (name: string): boolean =>
    name !== program.file && !isDataFile(name) && !Object.hasOwn(manifest.shared ?? {}, name);

  const code = [...files].flatMap(([name, bytes]) => (isOwnCode(name) ? [[name, sha256(bytes)] as const] : []));
  const data = listDataFiles(job).map((name) => [name, "data"] as const);
  return toRecord([...code, ...data]);
}

/** A package can hold several interpreters, so this includes which one starts, and how. */
function readSharedCode({ manifest, program }: IdentifiedJob): unknown {
  const code = Object.entries(manifest.shared ?? {}).filter(([name]) => !isDataFile(name));
  if (code.length === 0) return undefined;

  const command = [manifest.program, ...manifest.args.slice(0, manifest.args.length - program.args.length)];
  return { command, files: Object.fromEntries(code) };
}

/** A ready program ignores a file's name, unless only its extension says which format it has. */
function readFormatsByName(job: IdentifiedJob): unknown {
  const ready = getReadyProgram(job);
  const formats = [...job.files].flatMap(([name, bytes]) => {
    const format = nativeFormat(ready, name, bytes);
    return name === job.program.file || format === nativeFormat(ready, "", bytes) ? [] : [[name, format] as const];
  });
  return toRecord(formats);
}

function toRecord(entries: readonly (readonly [string, unknown])[]): object | undefined {
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}
