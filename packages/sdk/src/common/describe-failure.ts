import type { FailureCause } from "@quorate/core/internal";

const DESCRIPTIONS: Readonly<Record<Exclude<keyof typeof FailureCause, "NonZeroExit">, string>> = {
  Trap: "it crashed",
  FuelExhausted: "it needs more time, or never ends",
  MemoryExceeded: "it needs more memory",
  OutputExceeded: "it writes more than its limit",
  ProgramInvalid: "it can't be loaded",
};

/** Describes why a program failed. */
export function describeFailure(cause: keyof typeof FailureCause, exitCode: number): string {
  return cause === "NonZeroExit" ? `exit code ${exitCode}` : DESCRIPTIONS[cause];
}
