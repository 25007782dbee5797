// Verifiable draws.

export { type DrawSeedParameters, type DrawSeedReturnType, drawSeed } from "./jobs/draws/draw-seed.ts";
export { toFixedDraw } from "./programs/to-fixed-draw.ts";
export { type VerifiedDraw, type VerifyDrawParameters, verifyDraw } from "./verify/verify-draw.ts";
