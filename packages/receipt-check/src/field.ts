import { FatalError } from "@quorate/core";
import { FIELD_MODULUS } from "./internal/modulus.ts";
import { poseidon } from "./internal/poseidon.ts";

export { FIELD_MODULUS };

/** Rounds over one element only, by the number of inputs; eight full ones surround them. */
const PARTIAL_ROUNDS = [56, 57, 56, 60, 60, 63, 64, 63] as const;
const permutations: ReturnType<typeof poseidon>[] = [];

/**
 * The permutation for so many inputs. Its constants are computed when it is first needed: they would be the larger part
 * of a bundle.
 */
function getPermutation(inputs: number): ReturnType<typeof poseidon> {
  const known = permutations[inputs];
  if (known !== undefined) return known;
  const roundsPartial = PARTIAL_ROUNDS[inputs - 1];
  if (roundsPartial === undefined) throw new RangeError(`Poseidon takes 1 to 8 inputs, not ${inputs}`);
  const made = poseidon(inputs + 1, roundsPartial);
  permutations[inputs] = made;
  return made;
}

/**
 * Refuses what is no field element. A witness calculator would reduce it without a word, and a proof would speak about
 * another number.
 *
 * @param value Number from anywhere.
 * @param name What it is, for the message; the value itself may be a secret and is never shown.
 * @returns The value.
 * @throws FatalError `FIELD_OVERFLOW`.
 */
export function assertField(value: bigint, name: string): bigint {
  if (value >= 0n && value < FIELD_MODULUS) return value;
  throw new FatalError(
    "FIELD_OVERFLOW",
    `${name} is ${value < 0n ? "negative" : "not below the field's modulus"}: a circuit would reduce it to another number. Check where it was read from.`,
    { docsPath: "protocol/circuits.md#checks-outside-the-circuit", details: { name } },
  );
}

/**
 * Poseidon over BN254's scalar field with as many inputs as are given, as circomlib's.
 *
 * @param inputs 1 to 8 field elements.
 * @throws FatalError `FIELD_OVERFLOW` for an input that is no field element; RangeError for another number of inputs.
 * @see https://eprint.iacr.org/2019/458
 */
export function hash(...inputs: readonly bigint[]): bigint {
  const permutation = getPermutation(inputs.length);
  const [first = 0n] = permutation([0n, ...inputs.map((input, n) => assertField(input, `Input ${n} of a hash`))]);
  return first;
}
