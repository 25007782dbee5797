// Verifiable draws.

export { type DrawSeedParameters, type DrawSeedReturnType, drawSeed } from "./draws/draw-seed.ts";
export { toFixedDraw } from "./draws/to-fixed-draw.ts";
export { type VerifiedDraw, type VerifyDrawParameters, verifyDraw } from "./draws/verify-draw.ts";
