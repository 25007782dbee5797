import { DRAW_LATER, type DrawSource, drawNote, type SeedSource } from "@quorate/programs/internal";
import { isAddressEqual, stringToHex } from "viem";
import { type Beacon, getBeacons, getRoundFrom, verifyRound } from "../../chain/draws/beacons.ts";
import { isDrawName } from "../../chain/draws/draw-name.ts";
import { getDrawDigest } from "../../chain/draws/registry.ts";
import { type DrawDoubt, type Failure, isFailure, refused } from "../findings.ts";
import type { DrawClaim } from "../parse/draw-claim.ts";
import { isSurelyAfter, parseNotBefore } from "../parse/not-before.ts";
import type { CommitmentReading, DrawReading, NoteReading } from "../read/read-draw.ts";

/** A draw that nothing contradicts. `skipped`: its seed was typed, or no chain was asked. */
export type ComparedDraw = {
  readonly state: "passed" | "skipped";
  readonly doubts: readonly DrawDoubt[];
  /** What the registry has. Nothing on chain counts the draws that a plain transaction locked. */
  readonly name?: string | undefined;
  readonly otherDraws?: number | undefined;
  /** Unix seconds. */
  readonly committedAt?: number | undefined;
};

/**
 * Decides whether anyone could have chosen a draw's seed or repeated the draw.
 *
 * @param reading Undefined if no chain was asked.
 * @param notBefore When the reader saw it announced.
 */
export async function compareDraw(
  claim: DrawClaim,
  reading: DrawReading | Failure | undefined,
  notBefore: string | number | undefined,
): Promise<ComparedDraw | Failure> {
  const draw = await compareSeed(claim, reading);
  if (isFailure(draw) || draw.state === "skipped") return draw;

  const { name, committedAt, doubts } = draw;
  const earliest = parseNotBefore(notBefore ?? 0);
  if (committedAt === undefined) return earliest > 0 ? refused({ code: "notLocked" }) : draw;
  if (committedAt < earliest) return refused({ code: "lockedEarly" });

  // A draw without a name already has a doubt about other tries.
  if (name === undefined || isSurelyAfter(committedAt, notBefore)) return draw;
  return { ...draw, doubts: ["date", ...doubts] };
}

async function compareSeed(
  claim: DrawClaim,
  reading: DrawReading | Failure | undefined,
): Promise<ComparedDraw | Failure> {
  const { source, isAmbiguous } = claim;
  if (isAmbiguous) return refused({ code: "drawSettings" });
  if (source === undefined) return { state: "skipped", doubts: ["typed"] };

  const beacon = "id" in source ? await findBeacon(claim, source) : undefined;
  if (isFailure(beacon)) return beacon;
  if (reading === undefined) return { state: "skipped", doubts: ["unchecked"] };
  if (isFailure(reading)) return reading;

  if ("id" in source) return compareCommitment(claim, source, beacon, reading as CommitmentReading);
  const isProven = isLockedByNote(claim, source, reading as NoteReading);
  return isProven ? { state: "passed", doubts: ["note"] } : refused({ code: "otherNote", from: claim.from });
}

/** The beacon that signed the seed's round. Undefined where a block decides. */
async function findBeacon({ seed, chainId }: DrawClaim, source: SeedSource): Promise<Beacon | Failure | undefined> {
  if ("name" in source.id && !isDrawName(source.id.name)) return refused({ code: "drawName" });
  if ("block" in source) return undefined;

  const beacon = getBeacons(chainId).find(({ name }) => name === source.beacon);
  if (beacon === undefined) return refused({ code: "drawTestBeacon" });

  const isSigned = (await verifyRound(beacon, source.round, source.signature)) === seed.replace(/^0x/, "");
  return isSigned ? beacon : refused({ code: "drawSignature", round: source.round, beacon: beacon.name });
}

/** The account has to have committed to exactly this draw, in a way that leads to this round or block and no other. */
function compareCommitment(
  { requester, locked, seed }: DrawClaim,
  source: SeedSource,
  beacon: Beacon | undefined,
  { commitment, headers }: CommitmentReading,
): ComparedDraw | Failure {
  if (commitment === undefined) return refused({ code: "drawNotLocked", account: requester });

  const { digest, committedAt, seedTime, drawCount } = commitment;
  if (digest !== getDrawDigest(locked, beacon?.name ?? "block")) return refused({ code: "otherLock" });
  if (seedTime - committedAt < (beacon?.margin ?? 1)) return refused({ code: "seedTooSoon" });
  if (isFailure(headers)) return headers;

  const isFirstRound = beacon !== undefined && "round" in source && source.round === getRoundFrom(beacon, seedTime);
  const isFirstBlock =
    headers !== undefined &&
    headers[0].timestamp < seedTime &&
    headers[1].timestamp >= seedTime &&
    headers[1].hash === `0x${seed.replace(/^0x/, "")}`;
  if (!isFirstRound && !isFirstBlock) return refused({ code: "otherSeed" });

  const name = "name" in source.id ? source.id.name : undefined;
  const otherDraws = drawCount - 1;
  const doubts: DrawDoubt[] = [];
  if (beacon?.name !== "drand quicknet") doubts.push(beacon === undefined ? "block" : "testBeacon");
  if (name === undefined) doubts.push("unnamed");
  else if (otherDraws > 0) doubts.push("others");
  return { state: "passed", doubts, name, otherDraws, committedAt };
}

/** Whether the requester's transaction locked this list, program and settings before the block that is the seed. */
export function isLockedByNote(
  { requester, chainId, locked, seed }: Pick<DrawClaim, "requester" | "chainId" | "locked" | "seed">,
  source: DrawSource,
  { note, blockHash }: NoteReading,
): boolean {
  const hasBlockHash = source.chainId === chainId && seed === blockHash;
  // The note has one setting per line, so a line break would make it ambiguous.
  const isUnambiguous = !locked.settings.some((arg) => arg.includes("\n"));
  const isByRequester = note.blockNumber === source.block - DRAW_LATER && isAddressEqual(note.from, requester);
  return hasBlockHash && isUnambiguous && isByRequester && note.input === stringToHex(drawNote(locked));
}
