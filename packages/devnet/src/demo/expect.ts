import { FatalError } from "@quorate/core";

/** Ends a demo scenario that didn't go as expected. */
export function fail(scenario: string, message: string): never {
  throw new FatalError(
    "EXPECTATION_FAILED",
    `${scenario}: ${message}. See the logs of the processes in the market's folder.`,
  );
}

export function expect(condition: boolean, scenario: string, message: string): void {
  if (!condition) fail(scenario, message);
}
