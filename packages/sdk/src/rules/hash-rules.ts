import { canonicalJson, FatalError, type Package, utf8 } from "@quorate/core";
import { type Address, type Hex, sha256 } from "viem";
import { identifyProgram } from "../certificates/identify-program.ts";
import { parseDrawName } from "../draws/draw-name.ts";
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
 * the job runs, so that readers can require it.
 *
 * @param pkg A ready program needs no data. Custom code needs its data files, but they may be empty.
 * @param options With `draw`, only that draw matches, and only if a beacon decides it.
 * @throws FatalError `USAGE_PROGRAM` if no checker could tell which program the package runs; `DRAW_NAME_INVALID`.
 */
export function hashRules(pkg: Package, options: { readonly draw?: AnnouncedDraw | undefined } = {}): HashedRules {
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
    hash: getRulesHash(job, draw),
    dataFiles: program.kind === "ready" ? [] : listDataFiles(job),
    runnableData: listRunnableData(job),
  };
}

/** The SHA-256 of a job's rules as canonical JSON. */
export function getRulesHash(job: IdentifiedJob, draw?: AnnouncedDraw): Hex {
  const rules = {
    format: "quorate/rules/v1",
    source: job.program.sha256,
    parts: Object.fromEntries(listRules(job).map(({ part, value }) => [part, value])),
    draw: draw === undefined ? [] : [draw.chainId, draw.requester.toLowerCase(), draw.name],
  };
  return sha256(utf8(canonicalJson(rules)));
}
