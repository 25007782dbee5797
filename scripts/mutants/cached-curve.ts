// Takes the place of the BN254 curve in a mutation run. Pairings and subgroup checks are nine tenths of a receipt's
// check, and every mutant repeats them on the same points.
import { bn254 as curve } from "@noble/curves/bn254.js";

function memoize<Input, Output>(compute: (input: Input) => Output): (input: Input) => Output {
  const outputs = new Map<string, Output>();
  return (input) => {
    const key = JSON.stringify(input, (_, value: unknown) => (typeof value === "bigint" ? `${value}` : value));
    if (!outputs.has(key)) outputs.set(key, compute(input));
    return outputs.get(key) as Output;
  };
}

const { BASE, fromAffine } = curve.G2.Point;

export const bn254: object = {
  ...curve,
  pairingBatch: memoize(curve.pairingBatch),
  // The curve checks each point object only once.
  G2: { Point: { BASE, fromAffine: memoize(fromAffine) } },
};
