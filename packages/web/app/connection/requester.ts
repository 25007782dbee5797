import type { MarketClient } from "@quorate/sdk";
import { openJobClient } from "@quorate/sdk/internal";
import type { JobClient } from "@quorate/sdk/jobs";
import type { Requester, TrustPolicy } from "@quorate/sdk/steps";
import { useMemo } from "react";
import { jobStore, runStore } from "../data/stores.ts";
import { open } from "../workers/open.ts";
import { pack } from "../workers/pack.ts";
import { runInWorker } from "../workers/run.ts";
import { useSecrets } from "./secret.ts";
import { useSession } from "./session-provider.tsx";
import { useTrust } from "./trust.ts";

/** Options of {@link useJobClient}. */
export type RequesterChoice = {
  /** Whether the keys of a new job are random although the wallet's secret was unlocked. */
  readonly hasRandomKeys?: boolean;
  /** An account that requests and pays instead of the wallet, with a key stored in this browser. */
  readonly payer?: MarketClient | undefined;
  /** Replaces the visitor's trust policy. */
  readonly trustPolicy?: TrustPolicy;
  /** Whether the wallet sends transactions that providers are late with. Default: only if it signs without a prompt. */
  readonly isHelping?: boolean | undefined;
};

/** The form starts a run, and its page resumes it with another client. */
const started: JobClient["workflows"]["started"] = {};

/** The single steps of {@link useJobClient}. */
export function useRequester(choice: RequesterChoice = {}): Requester {
  return useJobClient(choice).requester;
}

/** The client of the SDK's job workflows for the connected account. Without an account it can read and watch, but not send. */
export function useJobClient({
  hasRandomKeys = false,
  payer,
  trustPolicy,
  isHelping,
}: RequesterChoice = {}): JobClient {
  const { clients, account } = useSession();
  const trust = useTrust();
  const { history } = trust;
  const policy = trustPolicy ?? trust.policy;
  const secrets = useSecrets();
  // Another wallet would open a prompt out of the blue.
  const selfHelp = (isHelping ?? (payer !== undefined || account?.isBurner === true)) ? "late" : "off";
  const isRandom = hasRandomKeys || account?.signsPrivately !== true;
  return useMemo(() => {
    const [secret] = isRandom ? [] : (secrets ?? []);
    const paying = payer === undefined ? clients : { ...clients, jobs: payer };
    const client = openJobClient(paying, {
      keyStore: jobStore,
      runStore,
      run: runInWorker,
      trustPolicy: policy,
      history,
      selfHelp,
      makePackage: pack,
      openResult: open,
      earlierSecrets: secrets ?? [],
      ...(secret === undefined ? {} : { secret }),
    });
    client.workflows.started = started;
    return client;
  }, [clients, payer, selfHelp, policy, history, secrets, isRandom]);
}
