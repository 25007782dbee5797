import type { StorageLayout } from "../state/move.ts";

/** @deprecated Use {@link StorageLayout}. */
export type Holdings = StorageLayout;
