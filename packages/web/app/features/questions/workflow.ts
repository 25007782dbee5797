// Loaded when a button needs it, so that the pages stay small.
export { finishQuery, requestConsent, startQuery } from "@quorate/sdk/internal/queries";
