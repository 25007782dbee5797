// One call of the SDK's `resumeRun`, which spends only what the user has agreed to.
import type { RunEvent, RunOptions, SecondPanelPlan } from "@quorate/sdk/internal/jobs";
import type { ChainWait } from "@quorate/sdk/internal/steps";
import type { Allowance } from "../../../data/purchases.ts";
import { isCovered } from "./allowance.ts";

/** What a press allows. Without one, the run is only followed, and a wallet that prompts is asked for nothing. */
export type Consent = Pick<RunOptions, "pendingPayment" | "redelivery"> & {
  /** Pay for the first job. */
  readonly pay?: Allowance | undefined;
  /** Request a second panel, and pay for it within the run's total. */
  readonly secondPanel?: boolean;
};

/** What a call needs of its page. */
export type RunPorts<Output> = {
  /** The wallet is the test wallet, which never prompts. */
  readonly isBurner: boolean;
  /** The connected wallet is the requester's, and ready. */
  readonly canSend: boolean;
  /** The run was started in this browser. */
  readonly hasForm: boolean;
  /** Whether Pay was pressed in this tab, and the run hasn't stopped since. */
  readonly isConfirmed: () => boolean;
  readonly signal: AbortSignal;
  readonly refreshNetwork: () => Promise<unknown>;
  readonly resumeRun: (options: RunOptions) => Promise<Output>;
  readonly onWait: (wait: ChainWait) => void;
  readonly onEvent: (event: RunEvent) => void;
  /** Gets the second panel that waits for a press, or what rules one out. */
  readonly onPlan: (plan: SecondPanelPlan) => void;
};

/** Whether a press allows a new payment. */
export function allowsPayment({ pay, secondPanel }: Consent): boolean {
  return pay !== undefined || secondPanel === true;
}

/** Continues a run until it ends, or needs another press. */
export async function continueRun<Output>(consent: Consent, ports: RunPorts<Output>): Promise<Output> {
  const { isBurner, canSend, hasForm, signal, onWait, onEvent } = ports;

  const confirmSecondPanel = (plan: SecondPanelPlan): boolean => {
    // The SDK then stops with its own explanation.
    if (plan.obstacle === "budget") return true;

    // A run without its form began in another browser, which may have paid for a second panel.
    const isAutomatic = isBurner && hasForm && ports.isConfirmed();
    const isAllowed = plan.options !== undefined && canSend && (consent.secondPanel === true || isAutomatic);
    if (!isAllowed) ports.onPlan(plan);
    return isAllowed;
  };

  // A founder's removal changes the trust policy, which ends this call.
  if (allowsPayment(consent)) await ports.refreshNetwork();

  return await ports.resumeRun({
    signal,
    pendingPayment: consent.pendingPayment ?? { onlyLook: true },
    redelivery: consent.redelivery ?? isBurner,
    waitForSpares: false,
    confirm: (proposal) => isCovered(proposal, consent.pay),
    confirmSecondPanel,
    onWait,
    onEvent,
  });
}
