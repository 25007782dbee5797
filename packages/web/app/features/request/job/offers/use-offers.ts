import type { JobRecord, ReceivedOffer } from "@quorate/sdk/internal/steps";
import { useEffect, useRef, useState } from "react";
import { useRequester, useSession } from "../../../../connection/index.ts";
import { keepTrying } from "../../../../lib/keep-trying.ts";
import { addOffer } from "./offers.ts";

/** The last job's offers. They outlast its list, which a payment replaces until the wallet declines. */
let last: { readonly jobId: string; readonly received: readonly ReceivedOffer[] } | undefined;

/** Collects offers while the page shows them. If the trust policy changes, the same offers are judged again. */
export function useOffers(record: JobRecord): {
  readonly received: readonly ReceivedOffer[];
  readonly error: unknown;
  readonly isListening: boolean;
} {
  const requester = useRequester();
  const { relays, publicClient } = useSession();
  const [received, setReceived] = useState(last?.jobId === record.jobId ? last.received : []);
  const [error, setError] = useState<unknown>();
  const [isListening, setListening] = useState(true);
  const latest = useRef(requester);
  latest.current = requester;
  const { jobId } = record;
  useEffect(() => {
    last = { jobId, received };
  }, [jobId, received]);
  // biome-ignore lint/correctness/useExhaustiveDependencies: other relays or another chain are other offers
  useEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    setListening(true);
    const collect = async (): Promise<void> => {
      for await (const offer of latest.current.collectOffers(jobId, { signal })) {
        if (signal.aborted) return;
        setReceived((before) => addOffer(before, offer));
      }
    };
    void keepTrying(collect, setError, signal).finally(() => {
      if (!signal.aborted) setListening(false);
    });
    return () => controller.abort();
  }, [jobId, relays, publicClient]);
  return { received, error, isListening };
}
