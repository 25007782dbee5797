// For Quorate's own packages. Any release may change these.

export { quicknet, testBeacon } from "../../chain/draws/beacons.ts";
export { deployDrawRegistry } from "../../chain/draws/deploy-draw-registry.ts";
export { parseDrawName } from "../../chain/draws/draw-name.ts";
export { DRAW_REGISTRY } from "../../chain/draws/registry.ts";
export * from "../../draws.ts";
export { checkDraw, type DrawnByBlock, drawnByBlock } from "./check-draw.ts";
export type { DrawProgress } from "./draw-options.ts";
export { type FixDrawReturnType, fixDraw } from "./fix-draw.ts";
export { readDraw } from "./read-draw.ts";
