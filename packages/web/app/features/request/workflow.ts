// Imported on demand, so that no page loads the workflows before it needs them.
export { resumeRun, runBatch, startRun } from "@quorate/sdk/jobs";
