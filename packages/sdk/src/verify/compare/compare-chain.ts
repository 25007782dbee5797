// Step 3, second half: a job against what the chain said about it.
import type { Address } from "viem";
import { needsTokenHistory } from "../../chain/origins/variables.ts";
import { type Caveat, type Failure, incomparable, isFailure, refused, unknown } from "../findings.ts";
import { isSurelyAfter, parseNotBefore } from "../parse/not-before.ts";
import type { ParsedJob } from "../parse/parse-job.ts";
import type { ChainReading } from "../read/read-chain.ts";
import type { ComparedJob } from "./compare-job.ts";
import { type ComparedDraw, compareDraw } from "./draw.ts";
import { compareDeadline, type LinkDeadline, listLinkCaveats, type RequiredLink } from "./link.ts";
import type { UncheckedOrigins } from "./origin-claims.ts";
import { type ComparedOrigins, compareOrigins } from "./origins.ts";
import { listRuleCaveats } from "./rules.ts";
import { compareSettlement, findUnmetProviders, listProviderCaveats, type Settlement } from "./settlement.ts";

/** What the chain confirmed, up to the first failure. */
export type ComparedChain = {
  /** Undefined if no chain was asked. */
  readonly settlement?: Settlement | undefined;
  readonly draw?: ComparedDraw | Failure | undefined;
  readonly origins?: ComparedOrigins | UncheckedOrigins | undefined;
  readonly timing?: LinkDeadline | undefined;
  readonly stop?: { readonly step: "chain" | "draw" | "origin" | "link"; readonly failure: Failure };
};

/** Compares a job's settlement, draw, origins and record with the requirements. */
export async function compareChain(
  job: ParsedJob,
  { shown, rules: { accepts }, origins: claims }: ComparedJob,
  reading: ChainReading | undefined,
  {
    knownProviders = [],
    link,
  }: { readonly knownProviders?: readonly Address[] | undefined; readonly link?: RequiredLink | undefined },
): Promise<ComparedChain> {
  const { certificate, pkg } = job;
  const read = reading?.settlement;
  const known = [...knownProviders, ...(accepts.providers ?? [])];
  const settlement = read === undefined || isFailure(read) ? read : compareSettlement(certificate, read, known);
  if (isFailure(settlement)) return { stop: { step: "chain", failure: settlement } };

  const { quorum } = certificate.request;
  const tooFew = settlement && accepts.providers && findUnmetProviders(accepts.providers, settlement, quorum);
  if (tooFew !== undefined) return { settlement, stop: { step: "chain", failure: tooFew } };

  // An exact time, because the verdict has its own caveat for a missing or vague one.
  const draw = job.draw && (await compareDraw(job.draw, reading?.draw, parseNotBefore(accepts.notBefore ?? 0)));
  const stopAtDraw = (failure: Failure): ComparedChain => ({ settlement, draw, stop: { step: "draw", failure } });
  if (isFailure(draw)) return stopAtDraw(draw);

  // Only a draw that passed has a name.
  const unmet = pkg === undefined ? incomparable : refused;
  const isNamedBeaconDraw = draw?.name === accepts.draw && !draw?.doubts.includes("block");
  if (accepts.draw !== undefined && !isNamedBeaconDraw)
    return stopAtDraw(unmet({ code: link === undefined ? "notNamedDraw" : "linkDrawName" }));
  if (accepts.notBefore !== undefined && draw?.committedAt === undefined)
    return stopAtDraw(unmet({ code: "notLocked" }));

  const origins = claims?.state === "claimed" ? compareOrigins(shown, claims, reading?.origins) : claims;
  if (origins?.state === "refused" || (origins?.state === "unknown" && accepts.origins !== undefined)) {
    const failure = { code: "origin", problem: origins.problem, state: origins.state } as const;
    return { settlement, draw, stop: { step: "origin", failure } };
  }

  const found = { settlement, draw, origins };
  if (link === undefined) return found;

  const record = typeof link.place === "number" ? link.results[link.place] : undefined;
  if (record === undefined) {
    const mayBeMissing = link.results.some(({ state }) => state === "missing");
    const failure = mayBeMissing ? unknown({ code: "recordUnknown" }) : refused({ code: "notRecorded" });
    return { ...found, stop: { step: "link", failure } };
  }
  return { ...found, timing: compareDeadline(link, draw?.committedAt ?? settlement?.settledAt ?? record.recordedAt) };
}

/** Lists the caveats of a job that met every requirement, most serious first. */
export function listCaveats(
  { shown, rules, programCaveats, tableCaveats }: ComparedJob,
  { settlement, draw: found, origins, timing }: ComparedChain,
  link: RequiredLink | undefined,
): readonly Caveat[] {
  const { accepts } = rules;
  const draw = isFailure(found) ? undefined : found;
  const needsHolders = needsTokenHistory(shown.program);
  const originCaveats: readonly Caveat[] =
    origins === undefined || origins.state === "passed"
      ? (origins?.caveats ?? [])
      : [{ code: "originUnchecked", problem: origins.problem, needsHolders }];

  const isDated = isSurelyAfter(draw?.committedAt ?? 0, accepts.notBefore);
  const lacksDate = link === undefined && accepts.draw !== undefined && !isDated;
  return [
    ...programCaveats,
    ...originCaveats,
    ...tableCaveats,
    ...(link === undefined && draw !== undefined ? listDrawCaveats(draw, accepts.draw !== undefined, isDated) : []),
    ...listRuleCaveats(rules, draw?.state === "passed"),
    ...(lacksDate ? [{ code: "drawDate" } as const] : []),
    ...(settlement === undefined ? [] : listProviderCaveats(settlement, accepts.providers !== undefined)),
    ...(link === undefined ? [] : listLinkCaveats(link, draw, timing)),
  ];
}

function* listDrawCaveats(
  { doubts, name, otherDraws }: ComparedDraw,
  isRequired: boolean,
  isDated: boolean,
): Generator<Caveat> {
  // Other draws of the account can't be other tries at one that was announced before its lock.
  const isExcused = isRequired && isDated && doubts.every((doubt) => doubt === "others");
  if (doubts.length > 0 && !isExcused) yield { code: "draw", doubts, otherDraws };

  // One commitment per account and name only rules out repeated draws if the reader knows both.
  if (name !== undefined && !isRequired) yield { code: "drawAccount" };
}
