import { FloatFlow } from "./float-flow.ts";
import { type CanonicalNan, getCanonicalVectorNan } from "./nan.ts";

const LOCAL_SET = 0x21;
const LOCAL_TEE = 0x22;
const BR_IF = 0x0d;
const VECTOR = 0xfd;

/** An instruction in a loop. */
export type Instruction = {
  readonly op: number;
  readonly end: number;
  /** A local's index, or the number after a vector instruction's prefix. */
  readonly operand: number;
};

/** A local that holds the result of the vector instruction that ends at offset `result`. */
type LoopSum = { readonly local: number; readonly result: number; readonly canonical: CanonicalNan };

/**
 * Finds the vectors whose NaNs can be canonicalized once after a loop, such as running sums. Each is a local that the
 * loop sets once, to an arithmetic result, and only reads for more arithmetic.
 *
 * @param body Everything between `loop` and the `br_if` that repeats it. It has no other control flow.
 */
export function findLoopSums(body: readonly Instruction[]): readonly LoopSum[] {
  const candidates = findCandidates(body);
  if (candidates.length === 0) return [];

  // All other locals count as observable, since they outlive the loop.
  const flow = new FloatFlow(candidates.map(({ local }) => local));
  for (const { op, end, operand } of body) {
    if (op === VECTOR) flow.followVector(operand, end);
    else flow.follow(op, end, operand);
  }
  flow.follow(BR_IF, -1, -1);
  flow.finish();

  return candidates.filter(({ result }) => !flow.isSeen(result));
}

function findCandidates(body: readonly Instruction[]): readonly LoopSum[] {
  const written = new Map<number, LoopSum | undefined>();
  for (const [index, { op, operand: local }] of body.entries()) {
    if (op !== LOCAL_SET && op !== LOCAL_TEE) continue;

    const source = body[index - 1];
    const canonical = source?.op === VECTOR ? getCanonicalVectorNan(source.operand) : undefined;
    const isCandidate = source !== undefined && canonical !== undefined && !written.has(local);
    written.set(local, isCandidate ? { local, result: source.end, canonical } : undefined);
  }
  return [...written.values()].filter((sum) => sum !== undefined);
}
