// How earlier releases read a table. Their hashes are published, so these rules never change.
export { guessIsPrivate } from "./guess-private.ts";
export { toReleasedFilterKey } from "./released-filters.ts";
export { type Release, wasLabel } from "./released-labels.ts";
