/** Unwinds the program for a reason defined by the engine's rules, which gives a deterministic answer. */
export class RunEnded extends Error {}

/** The program called exit. */
export class ProgramExit extends RunEnded {
  readonly exitCode: number;

  constructor(exitCode: number) {
    super(`exit ${exitCode}`);
    this.exitCode = exitCode;
  }
}

/** The program exceeded its output limit. */
export class OutputExceeded extends RunEnded {}

/** The program's memory had no room for data from the host. */
export class MemoryExceeded extends RunEnded {}

/** Host work used up the program's fuel. */
export class FuelExhausted extends RunEnded {}

/** This host failed, regardless of the program. */
export class HostFailed extends Error {}
