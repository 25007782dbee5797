import { equalBytes } from "@quorate/core/internal";
import { mayLackBridgeEvents } from "../../chain/origins/outlook.ts";
import type { TableFacts } from "../../chain/origins/read-table.ts";
import type { ChainOrigin, Origin } from "../../chain/origins/recipe.ts";
import { needsTokenHistory } from "../../chain/origins/variables.ts";
import type { Caveat, HoldersDoubt, LineDifference, OriginProblem } from "../findings.ts";
import type { ShownJob } from "../parse/parse-job.ts";
import type { OriginReading } from "../read/read-origins.ts";
import { listHoldersDoubts } from "./holders.ts";
import type { OriginClaims, UncheckedOrigins } from "./origin-claims.ts";

/** A data file that the chain has too. `confirmed` says whether two RPC endpoints agree. */
export type ConfirmedOrigin = {
  readonly origin: Origin;
  readonly confirmed: boolean;
  readonly table?: TableFacts;
  /** Undefined unless the program needs a token's whole history. */
  readonly holdersDoubts?: readonly HoldersDoubt[] | undefined;
};

/** Origins that all passed. */
export type ComparedOrigins = {
  readonly state: "passed";
  readonly confirmed: readonly ConfirmedOrigin[];
  readonly otherFiles: readonly string[];
  /** Nothing in the data is the requester's word. An earlier job can print anything. */
  readonly isAllFromChain: boolean;
  readonly caveats: readonly Caveat[];
};

type Job = Pick<ShownJob, "pkg" | "program">;

const MAX_QUOTED_LENGTH = 400;
const NEWLINE = 10;

/**
 * Compares a job's data with what its origins gave again.
 *
 * @param readings One for each origin. Undefined if no chain was asked.
 */
export function compareOrigins(
  job: Job,
  { origins, otherFiles, choices }: OriginClaims,
  readings: readonly OriginReading[] | undefined,
): ComparedOrigins | UncheckedOrigins {
  if (readings === undefined) return { state: "unknown", problem: { code: "offline" } };

  const found = origins.map((origin, at) => compareOrigin(job, origin, readings[at] as OriginReading));
  const problems = found.filter((each) => "code" in each);
  const contradiction = problems.find(({ code }) => code !== "unread");
  if (contradiction !== undefined) return { state: "refused", problem: contradiction };
  if (problems[0] !== undefined) return { state: "unknown", problem: problems[0] };

  const confirmed = found as readonly ConfirmedOrigin[];
  const doubts = confirmed.find(({ holdersDoubts }) => holdersDoubts?.length)?.holdersDoubts;
  const gaps: Caveat[] = [];
  if (otherFiles.length > 0) gaps.push({ code: "otherFiles", files: otherFiles });
  if (doubts !== undefined) gaps.push({ code: "holders", doubts });

  const isAllFromChain = gaps.length === 0 && origins.every(({ kind }) => kind !== "job");
  return { state: "passed", confirmed, otherFiles, isAllFromChain, caveats: [...gaps, ...choices] };
}

function compareOrigin({ pkg, program }: Job, origin: Origin, reading: OriginReading): ConfirmedOrigin | OriginProblem {
  const { file } = origin;
  const args = program.kind === "ready" && needsTokenHistory(program) ? program.args : undefined;

  if (origin.kind === "job") {
    if ("obstacle" in reading) return { code: "unread", file, obstacle: reading.obstacle };
    if (!("isResult" in reading && reading.isResult)) return { code: "otherResult", file, jobId: origin.jobId };
    return { origin, confirmed: reading.confirmed, holdersDoubts: args && [{ code: "notFromChain" }] };
  }

  const { chainId, block }: ChainOrigin = origin;
  if ("obstacle" in reading) return { code: "unread", file, place: { chainId, block }, obstacle: reading.obstacle };
  if ("mismatch" in reading) return { code: "mismatch", block, mismatch: reading.mismatch };

  const { table, balances } = reading as Extract<OriginReading, { table: unknown }>;
  const { bytes: held, confirmed, ...facts } = table;
  const given = pkg?.files.get(file) as Uint8Array;
  if (!equalBytes(held, given)) {
    const difference = findDifference(given, held);
    return { code: "otherData", file, block, difference, mayLackBridgeEvents: mayLackBridgeEvents(origin) };
  }
  return {
    origin,
    confirmed,
    table: facts,
    holdersDoubts: args && listHoldersDoubts({ origin, ...facts }, args, balances),
  };
}

/** The first line in which two files differ. */
function findDifference(given: Uint8Array, held: Uint8Array): LineDifference {
  let at = 0;
  let start = 0;
  let line = 1;
  for (; at < given.length && given[at] === held[at]; at += 1) {
    if (given[at] !== NEWLINE) continue;
    start = at + 1;
    line += 1;
  }

  // In a long line, the quote starts shortly before the difference.
  const from = Math.max(start, at - MAX_QUOTED_LENGTH + 80);
  const quote = (bytes: Uint8Array): string => {
    const text = new TextDecoder("utf-8", { ignoreBOM: true }).decode(bytes.subarray(from, from + MAX_QUOTED_LENGTH));
    return text.split("\n")[0] as string;
  };

  if (start >= given.length) return { line, held: quote(held) };
  return start >= held.length ? { line, given: quote(given) } : { line, given: quote(given), held: quote(held) };
}
