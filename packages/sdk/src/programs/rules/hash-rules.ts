import { canonicalJson, checkOptions, FatalError, type Package, utf8 } from "@quorate/core/internal";
import { type Address, type Hex, sha256 } from "viem";
import { parseDrawName } from "../../chain/draws/draw-name.ts";
import { identifyProgram } from "../identify/identify-program.ts";
import {
  isPlainReading,
  listSkipHashes,
  normalizeChoices,
  readTableRecord,
  type TableChoices,
} from "../tables/record.ts";
import { type IdentifiedJob, listDataFiles, listRules } from "./coverage.ts";
import { listRunnableData } from "./data-as-code.ts";

/** Who will commit to a draw, where, and under which name. */
export type AnnouncedDraw = { readonly chainId: number; readonly requester: Address; readonly name: string };

/** What {@link hashRules} returns. */
export type HashedRules = {
  /** For `accepts.rules`. */
  readonly hash: Hex;
  /** The files of custom code that count as data: the hash covers their names, but not their content. */
  readonly dataFiles: readonly string[];
  /** Those that the program could run as code. Any of them gives its certificates a caveat. */
  readonly runnableData: readonly string[];
};

/**
 * Hashes everything that can change a job's result, other than its data and a draw's seed. Publish the hash before
 * the job runs, so that readers can require it. It covers the table options that a ready program was loaded with.
 *
 * @param pkg A ready program needs no data. Custom code needs its data files, but they may be empty.
 * @param options With `draw`, only that draw matches, and only if a beacon decides it.
 * @throws FatalError `USAGE_PROGRAM` if no checker could tell which program the package runs; `DRAW_NAME_INVALID`.
 */
export function hashRules(pkg: Package, options: { readonly draw?: AnnouncedDraw | undefined } = {}): HashedRules {
  checkOptions("hashRules", options, { draw: true });
  const program = identifyProgram(pkg);
  if (program.kind === "hidden" || program.kind === "unidentified") {
    const cause = program.kind === "hidden" ? "missing file" : program.reason;
    throw new FatalError(
      "USAGE_PROGRAM",
      `No checker could identify this job's program, because of its ${cause}. Change that, and hash the rules again.`,
    );
  }

  const job = { ...pkg, program };
  const draw = options.draw && { ...options.draw, name: parseDrawName(options.draw.name) };
  return {
    hash: addTableRules(getRulesHash(job, draw), (program.kind === "ready" && readTableRecord(pkg)?.options) || {}),
    dataFiles: program.kind === "ready" ? [] : listDataFiles(job),
    runnableData: listRunnableData(job),
  };
}

/** The SHA-256 of a job's rules as canonical JSON, without those for its table. */
export function getRulesHash(job: IdentifiedJob, draw?: AnnouncedDraw): Hex {
  return hashRuleParts(job.program.sha256, getRuleParts(job), draw);
}

/** Those rules by part. For custom code, that hashes its files. */
export function getRuleParts(job: IdentifiedJob): object {
  return Object.fromEntries(listRules(job).map(({ part, value }) => [part, value]));
}

/** The SHA-256 of a program's own SHA-256 and its rules by part, as canonical JSON. */
export function hashRuleParts(source: string, parts: object, draw: AnnouncedDraw | undefined): Hex {
  const rules = {
    format: "quorate/rules/v1",
    source,
    parts,
    draw: draw === undefined ? [] : [draw.chainId, draw.requester.toLowerCase(), draw.name],
  };
  return sha256(utf8(canonicalJson(rules)));
}

/** In hex digits. */
const SHARED_SUFFIX = 24;
const MAPPING_SUFFIX = 40;

/**
 * Extends a rules hash to how a table is read. The first 20 bytes cover everything. The last 12 stay, so that a refusal
 * can say that only the table's rules differ. If filters say what they skip, the first 12 bytes cover that too, and the
 * others are those of the hash without it, which published announcements have.
 */
export function addTableRules(hash: Hex, choices: TableChoices): Hex {
  if (isPlainReading(choices)) return hash;

  const rules = { format: "quorate/table-rules/v1", hash, table: normalizeChoices(choices) };
  const mapped = replacePrefix(rules, SHARED_SUFFIX);

  const skipped = listSkipHashes(choices);
  const skipRules = { format: "quorate/skip-rules/v1", hash: mapped, skipped };
  return skipped === undefined ? mapped : replacePrefix(skipRules, MAPPING_SUFFIX);
}

function replacePrefix(rules: { readonly hash: Hex }, suffix: number): Hex {
  return (sha256(utf8(canonicalJson(rules))).slice(0, -suffix) + rules.hash.slice(-suffix)) as Hex;
}

/** Whether two hashes differ at most in how a table is read. */
export function differsOnlyInTable(hash: string, other: string | undefined): boolean {
  return hash.slice(-SHARED_SUFFIX) === other?.slice(-SHARED_SUFFIX);
}
