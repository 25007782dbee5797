import type { Build } from "./build.ts";

/** Version 1 of `JobOrders`, which is still deployed on some networks and may hold money. */
export const jobOrdersV1Build: Build = {
  creationHash: "0x888fb9404c6f88a3df67819b178e2837ce92ef9d7b02ce32caa80432536bd9bf",
  runtimeHash: "0x336b3bb74dd2d644d78c0efabf111ad90da8164b30f90add8e5a94bdd9f090e7",
  immutableOffsets: [1577, 1610, 2597, 3212, 3549, 3928, 5186, 6522, 8340, 9005, 9717, 11533, 14547],
};
