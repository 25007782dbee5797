// Follows and verifies the markets that earlier releases launched.
export { jobOrdersV1Build } from "./job-orders-v1.ts";
export { mergeCopy } from "./signed-directory.ts";
