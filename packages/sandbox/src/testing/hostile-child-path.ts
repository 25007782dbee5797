import { fileURLToPath } from "node:url";

/**
 * A child may read only the sandbox's own folder, so this path has to move with the sandbox when the test runner
 * bundles it.
 */
export const hostileChild: string = fileURLToPath(new URL("./hostile-child.ts", import.meta.url));
