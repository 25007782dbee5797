import { FatalError } from "@quorate/core";
import { FIELD_MODULUS } from "./internal/modulus.ts";
import { poseidon } from "./internal/poseidon.ts";

export { FIELD_MODULUS };

/** Partial rounds by the number of inputs. Eight full rounds surround them. */
const PARTIAL_ROUNDS = [56, 57, 56, 60, 60, 63, 64, 63] as const;
const permutations: ReturnType<typeof poseidon>[] = [];

/**
 * Returns the permutation for a number of inputs. Its constants are computed on first use, since they would dominate a
 * bundle.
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
 * Returns a value if it's a field element. A witness calculator would silently reduce a larger one, and prove something
 * about another number.
 *
 * @param name Names the value in the error, which never shows the value itself.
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
 * Hashes one to eight field elements with circomlib's Poseidon over BN254's scalar field.
 *
 * @throws FatalError `FIELD_OVERFLOW` for an input outside the field; RangeError for the wrong number of inputs.
 */
export function hash(...inputs: readonly bigint[]): bigint {
  const permutation = getPermutation(inputs.length);
  const [first = 0n] = permutation([0n, ...inputs.map((input, n) => assertField(input, `Input ${n} of a hash`))]);
  return first;
}
