import { useState } from "react";
import { useAttention } from "./attention.ts";

/** The state of an asynchronous action that runs one at a time. */
export type Task = {
  readonly isBusy: boolean;
  /** Why the last one failed. */
  readonly error: unknown;
  readonly run: (task: () => Promise<void>) => Promise<void>;
};

/** Runs a button's action, and tracks whether it's pending or has failed. */
export function useTask(): Task {
  const [isBusy, setBusy] = useState(false);
  const [error, setError] = useState<unknown>();
  useAttention(isBusy);
  const run = async (task: () => Promise<void>): Promise<void> => {
    setBusy(true);
    setError(undefined);
    try {
      await task();
    } catch (thrown) {
      setError(thrown);
    } finally {
      setBusy(false);
    }
  };
  return { isBusy, error, run };
}
