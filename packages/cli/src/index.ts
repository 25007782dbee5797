export { ExitCode } from "./framework/exit-codes.ts";
