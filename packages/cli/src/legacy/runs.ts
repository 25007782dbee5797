// Opens the runs and batches that earlier releases saved, so that nobody pays for one again.
export { toLegacyHashInput, toLegacyPackage } from "./legacy-package.ts";
export { openRunNotes } from "./noted-run.ts";
export { forgetRun } from "./run-note.ts";
