export { type RunningRelay, type StartRelayOptions, startRelay } from "./relay.ts";
