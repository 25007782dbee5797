import type { Hex, PlacedCommitment } from "@quorate/core/internal";
import type { Envelope } from "@quorate/wire";
import { encodeAbiParameters, keccak256 } from "viem";

/** Enough for every order of seven commitments. Anyone can add candidates to a relay. */
const MAX_HASHES = 15_000;

const LINK = [{ type: "bytes32" }, { type: "uint256" }, { type: "bytes32" }] as const;

/** The commitments that a job's relay messages claim. They aren't verified. */
export function listClaimedCommitments(envelopes: readonly Envelope[]): readonly PlacedCommitment[] {
  return envelopes.flatMap(({ kind, body }) => {
    if (kind === "set-signature") return body.commitments.map((commitment, place) => ({ place, commitment }));
    return kind === "commitment" || kind === "set-commitment"
      ? [{ place: body.place, commitment: body.commitment }]
      : [];
  });
}

/**
 * Finds the list of commitments that `reveal` takes, when their events are pruned. The contract only stores their hash
 * chain, so this tries the candidates in every order.
 *
 * @param job `known` are the first ones on chain, and `missing` the places that committed after them.
 */
export function recoverCommitments(
  job: {
    readonly jobId: Hex;
    readonly commitmentChain: Hex;
    readonly known: readonly PlacedCommitment[];
    readonly missing: readonly number[];
  },
  candidates: readonly PlacedCommitment[],
): readonly PlacedCommitment[] | undefined {
  const unique = [...new Map(candidates.map((each) => [`${each.place}/${each.commitment}`, each])).values()];
  let hashesLeft = MAX_HASHES;

  const search = (chain: Hex, missing: readonly number[]): readonly PlacedCommitment[] | undefined => {
    if (missing.length === 0) return chain === job.commitmentChain ? [] : undefined;

    for (const next of unique.filter(({ place }) => missing.includes(place))) {
      if (--hashesLeft < 0) return undefined;
      const others = missing.filter((place) => place !== next.place);
      const rest = search(extendChain(chain, next), others);
      if (rest !== undefined) return [next, ...rest];
    }
    return undefined;
  };

  const found = search(job.known.reduce(extendChain, job.jobId), job.missing);
  return found && [...job.known, ...found];
}

function extendChain(chain: Hex, { place, commitment }: PlacedCommitment): Hex {
  return keccak256(encodeAbiParameters(LINK, [chain, BigInt(place), commitment]));
}
