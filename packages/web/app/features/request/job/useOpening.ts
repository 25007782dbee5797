import type { OpenSelectedJobOptions, Selection } from "@quorate/sdk";
import { useRef, useState } from "react";
import type { Hex } from "viem";
import { useJobTrust, useRequester } from "../../../connection/index.ts";
import { spending } from "../../../market/index.ts";

/** The opening of a job on this page. */
export type Opening = {
  readonly isRunning: boolean;
  /** What was sent before this is no longer waited for, unix ms: the present run sends something new. */
  readonly since: number;
  readonly error: unknown;
  /** The last run found the job open. A slow node may take a while to show the page that. */
  readonly isPaid: boolean;
  /** Opens with a panel; without one, goes on with what was stored. Ends an earlier run, whose transactions stay sent. */
  readonly run: (
    selection?: Selection,
    options?: Pick<OpenSelectedJobOptions, "nothingIsPending" | "onlyLook" | "raiseFee">,
  ) => Promise<void>;
};

/**
 * Opens a job: one tab at a time, from wherever an earlier attempt ended.
 *
 * @param jobId - Job.
 */
export function useOpening(jobId: Hex): Opening {
  const { policy } = useJobTrust(jobId);
  const requester = useRequester({ trustPolicy: policy });
  const [isRunning, setRunning] = useState(false);
  const [error, setError] = useState<unknown>();
  const [isPaid, setPaid] = useState(false);
  const [since, setSince] = useState(0);
  const current = useRef<AbortController>(undefined);
  return {
    isRunning,
    since,
    error,
    isPaid,
    async run(selection, options = {}) {
      const controller = new AbortController();
      const { signal } = controller;
      current.current?.abort();
      current.current = controller;
      setRunning(true);
      setSince(options.onlyLook === true ? 0 : Date.now());
      setError(undefined);
      setPaid(false);
      try {
        await spending(jobId, () => requester.openJob(jobId, selection, { ...options, signal }));
        setPaid(true);
      } catch (thrown) {
        if (!signal.aborted) setError(thrown);
      } finally {
        if (current.current === controller) setRunning(false);
      }
    },
  };
}
