/** Patterns are relative to the package's `src`. */
export type GuardModule = {
  readonly package: string;
  readonly sources: readonly string[];
  /** Unit tests only: a chain or a browser would be too slow for each mutant. */
  readonly tests: readonly string[];
};

export type GuardModules = Readonly<Record<string, GuardModule>>;
