// Imported on demand, so that no page loads the workflows before it needs them.
export { resumeRun, startRun } from "@quorate/sdk/jobs";
