import { useEffect } from "react";
import { navigate } from "wouter/use-hash-location";
import { submission } from "../../../data/purchases.ts";
import { useStore } from "../../../lib/store.ts";
import type { Task } from "../../../lib/use-task.ts";
import { routes } from "../../../routes.ts";

/** Sending the form. It goes on when the user leaves the page, and the form stays locked if they come back. */
export function useSubmission(): Task {
  const { isBusy, error } = useStore(submission);

  // Whoever leaves the form has seen its error.
  useEffect(() => () => submission.set({ isBusy: submission.get().isBusy }), []);

  return { isBusy, error, run };
}

async function run(send: () => Promise<void>): Promise<void> {
  submission.set({ isBusy: true });
  try {
    await send();
    submission.set({ isBusy: false });
  } catch (error) {
    submission.set({ isBusy: false, error });
  }
}

/** Opens a new purchase's page, unless the user has already left the form. */
export function showPurchase(route: string): void {
  if (location.hash.startsWith(routes.request)) navigate(route.slice(1));
}
