// For Quorate's own packages. Any release may change these.

export * from "../draws.ts";
export { quicknet, testBeacon } from "./beacons.ts";
export { checkDraw, type DrawnByBlock, drawnByBlock } from "./check-draw.ts";
export { deployDrawRegistry } from "./deploy-draw-registry.ts";
export { parseDrawName } from "./draw-name.ts";
export type { DrawProgress } from "./draw-options.ts";
export { type FixDrawReturnType, fixDraw } from "./fix-draw.ts";
export { readDraw } from "./read-draw.ts";
export { DRAW_REGISTRY } from "./registry.ts";
