import type { Verdict } from "@quorate/core/internal";
import type { JobOptions } from "@quorate/sdk/jobs";
import { BOND, dollars } from "../organizations.ts";

/** A fault that the local market injects into a job. */
export type Fault =
  /** The provider's process is killed right after the award, and restarted after the job. */
  | { readonly kind: "goes-silent"; readonly organization: string }
  /** The requester's client seals garbage to this provider instead of the package key. */
  | { readonly kind: "garbage-key"; readonly organization: string };

/** Every scenario's time limit. Agents reject a run that could take more than half the commit window. */
export const WALL_TIME_MS = 20_000;

/** A job scenario: what is requested, what goes wrong, and the expected outcome. */
export type Scenario = {
  /** Name in the summary. */
  readonly name: string;
  /** A one-line title. */
  readonly title: string;
  /** Background for a newcomer. */
  readonly explanation: string;
  /** Name of the demo program. */
  readonly program: string;
  readonly wishes: Omit<JobOptions, "token">;
  /** The providers that make offers. The panel is chosen once all of them have. */
  readonly offers: number;
  readonly mishap?: Fault;
  /** The number of transactions that the job must take, if it's deterministic. */
  readonly transactions?: number;
  /** The expected verdict by provider. Providers that aren't listed must not be on the panel. */
  readonly verdicts: Readonly<Record<string, keyof typeof Verdict>>;
};

const common = {
  priceCeiling: dollars(0.15),
  bond: dollars(BOND),
  carrierFee: dollars(0.01),
  calloutBps: 1_000,
  standbyBps: 500,
  commitWindow: 60,
  revealWindow: 40,
  offerWindow: 600,
  // Each provider sends its own vote, so that a silent one stands out.
  setVotes: false,
} as const;

const reinstatement = {
  title: "A provider on probation earns back trust",
  explanation: "It runs jobs as a shadow, without a vote. Three matching results in a row end its probation.",
  program: "stock-volatility",
  offers: 5,
  wishes: { ...common, seats: 2, quorum: 2, spares: 0, shadows: 1 },
  verdicts: { ember: "Aligned", aurora: "Aligned", dune: "Aligned" },
} as const;

/** The job scenarios, in order. */
export const scenarios: readonly Scenario[] = [
  {
    name: "caught",
    title: "Two of three providers must agree, and one gives a wrong result",
    explanation:
      "A requester encrypts a JavaScript program and its data, and takes the three cheapest of five offers. " +
      "Each provider runs it in a deterministic sandbox, so honest results are identical.",
    program: "stock-volatility",
    offers: 5,
    // The job ends before this window does. Half of it is the time to agree on a set, even on the slowest machine.
    wishes: { ...common, seats: 3, quorum: 2, spares: 0, setVotes: true, commitWindow: 180 },
    transactions: 2,
    verdicts: { dune: "Fault", ember: "Aligned", aurora: "Aligned" },
  },
  {
    name: "replaced",
    title: "One provider goes silent, and a spare takes over",
    explanation: "The program is a speech synthesizer, compiled to WASI. The spare steps in at the commit deadline.",
    program: "spoken-bulletin",
    offers: 4,
    wishes: { ...common, seats: 3, quorum: 2, spares: 1 },
    mishap: { kind: "goes-silent", organization: "ember" },
    verdicts: { ember: "Late", aurora: "Aligned", borealis: "Aligned", cirrus: "Aligned" },
  },
  {
    name: "unreadable",
    title: "One provider can't decrypt the job, and isn't blamed",
    explanation: "It reports that it can't run the job, and keeps its bond. Reporting a problem isn't a fault.",
    program: "stock-volatility",
    offers: 4,
    wishes: { ...common, seats: 3, quorum: 2, spares: 0 },
    mishap: { kind: "garbage-key", organization: "borealis" },
    verdicts: { ember: "Aligned", aurora: "Aligned", borealis: "Reported" },
  },
  ...[1, 2, 3].map((turn): Scenario => ({ ...reinstatement, name: `shadow-${turn}` })),
];
