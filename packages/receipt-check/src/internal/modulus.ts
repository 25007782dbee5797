/** Modulus of the scalar field of BN254: every number of a circuit lies below it. */
export const FIELD_MODULUS = 21888242871839275222246405745257275088548364400416034343698204186575808495617n;
