// Loaded when a draw is paid for.
export { checkSeed } from "@quorate/sdk";
