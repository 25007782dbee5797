// Verifiable draws.

export { type Beacon, quicknet, testBeacon } from "./beacons.ts";
export { type CheckDrawParameters, checkDraw, type DrawnByBlock, drawnByBlock } from "./check-draw.ts";
export { checkSeed } from "./check-seed.ts";
export { type DeployDrawRegistryErrorType, deployDrawRegistry } from "./deploy-draw-registry.ts";
export { parseDrawName } from "./draw-name.ts";
export type { DrawOptions, DrawProgress } from "./draw-options.ts";
export { type DrawSeedErrorType, type DrawSeedParameters, type DrawSeedReturnType, drawSeed } from "./draw-seed.ts";
export {
  type FixDrawErrorType,
  type FixDrawParameters,
  type FixDrawReturnType,
  findNotedProgram,
  fixDraw,
} from "./fix-draw.ts";
export { type ReadDrawErrorType, type ReadDrawParameters, type ReadDrawReturnType, readDraw } from "./read-draw.ts";
export { DRAW_REGISTRY } from "./registry.ts";
export { toFixedDraw } from "./to-fixed-draw.ts";
export { type VerifiedDraw, type VerifyDrawParameters, verifyDraw } from "./verify-draw.ts";
