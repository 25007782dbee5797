/** A point over the base field. */
export type G1Words = readonly [x: bigint, y: bigint];
/** A point over the quadratic extension, real parts first. */
export type G2Words = readonly [x: readonly [bigint, bigint], y: readonly [bigint, bigint]];

/** The curve points of a verification key. */
export type VerificationPoints = {
  readonly alpha: G1Words;
  readonly beta: G2Words;
  readonly gamma: G2Words;
  readonly delta: G2Words;
  /** For the constant and each public signal. */
  readonly signals: readonly G1Words[];
  /** Who contributed to its ceremony, by their own account. */
  readonly contributors?: readonly string[] | undefined;
};

/** Verification key of a circuit. */
export type VerificationKey = VerificationPoints & {
  /** The SHA-256 of the matching proving key. */
  readonly provingKeySha256: string;
};
