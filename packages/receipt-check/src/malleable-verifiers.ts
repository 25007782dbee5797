// Verifiers with malleable ciphertexts, and their development keys, for reading answers and receipts from markets that
// use them. Such a ciphertext means nothing without their proof.
import type { Hex } from "viem";
import { verificationKeys } from "./generated/verification-keys.ts";
import type { VerificationKey } from "./internal/verification-key.ts";
import type { Circuit } from "./statement.ts";

/** Verification keys with the code hashes of their verifiers, by circuit. Of their points, only `delta` differs from the current keys. */
export const malleableVerifiers: Readonly<Record<Circuit, VerificationKey & { readonly codeHash: Hex }>> = {
  "sealed-answer": {
    ...verificationKeys["sealed-answer"],
    codeHash: "0x5a934585a1419cf025f33d8cc7d87cf7059e03ab635f6ae4482db34477c08748",
    provingKeySha256: "8b054a41b4db5a90a0fe67af4a7a3df47c342dbeb447e80142349edeb5a38bf4",
    delta: [
      [
        11063267820782841312441631416726152535709597583552777226821859121371951361829n,
        2370555572725632296229688504395972512778190188394262842435752727659747484118n,
      ],
      [
        9360410558505181806578350769042614455901648776283834252259338605589127624744n,
        11190404259701951942386727900611318420047301605414423321750493359933132080003n,
      ],
    ],
  },
  scorecard: {
    ...verificationKeys.scorecard,
    codeHash: "0x8637fe11f9c45cee14748d3e6d4e13fe216d5a88ccb923f2a04d9b6e60cffafc",
    provingKeySha256: "aaf9945df264b8bd90dd10c1aeb0316d1bcbeef6a5cf826d497996586bd2c819",
    delta: [
      [
        11063267820782841312441631416726152535709597583552777226821859121371951361829n,
        2370555572725632296229688504395972512778190188394262842435752727659747484118n,
      ],
      [
        9360410558505181806578350769042614455901648776283834252259338605589127624744n,
        11190404259701951942386727900611318420047301605414423321750493359933132080003n,
      ],
    ],
  },
};
