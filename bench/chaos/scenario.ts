// What main.ts passes to the files in scenarios/.
import type { ChainProfile } from "@quorate/chain/internal";

/** The parsed command line. */
export type ScenarioOptions = {
  /** Runs the smallest size, and checks results but no time or rate. */
  readonly isSmoke: boolean;
  readonly isFull: boolean;
  readonly isJson: boolean;
  readonly seed: number;
  readonly jobs: number | undefined;
  readonly only: readonly string[] | undefined;
  readonly profile: ChainProfile | undefined;
  /** The chain's port. The relays take the next two. */
  readonly port: number;
  readonly say: (line: string) => void;
};

/** A scenario prints its outcome. If it fails, it throws or sets the exit code. */
export type Scenario = { run(options: ScenarioOptions): Promise<void> };
