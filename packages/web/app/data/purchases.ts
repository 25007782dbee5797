// A purchase lasts from the press on Pay until its result has been seen. Every tab shows it, but only the tab in which
// Pay was pressed may pay for it.
import { FatalError } from "@quorate/core";
import type { Address } from "viem";
import { createStore, type Store, useStore } from "../lib/store.ts";
import { exclusively } from "./db.ts";
import { type Handover, takeOver } from "./handover.ts";
import { readSetting, useSetting, writeSetting } from "./settings.ts";

/** What a press on Pay allows: at most this much, and only these providers if the page showed them. */
export type Allowance = { readonly escrow: bigint; readonly providers?: readonly Address[] | undefined };

/** A job or a batch that the header shows. */
export type Purchase = {
  readonly kind: "job" | "batch";
  /** A run's first job ID, or a batch's ID. */
  readonly id: string;
  readonly allowance?: Allowance | undefined;
};

type Submission = { readonly isBusy: boolean; readonly error?: unknown };

const RELOAD_KEY = "quorate.paying";

const handover = takeOverFromReload();
const confirmed = createStore(handover.ids ?? []);

/** The batches that this page has created, and not yet begun. No other browser can have a copy of them. */
export const newBatches: Set<string> = new Set();

/** The form on its way to the relays, or why it didn't get there. */
export const submission: Store<Submission> = createStore<Submission>({
  isBusy: false,
  ...(handover.wasSending && {
    error: new FatalError(
      "FORM_INCOMPLETE",
      "The page was reloaded before your job was sent. You haven't paid. Pay again.",
    ),
  }),
});

addEventListener("pagehide", () => {
  const left: Handover = { ids: confirmed.get(), wasSending: submission.get().isBusy, leftAt: Date.now() };
  if (left.ids?.length || left.wasSending) sessionStorage.setItem(RELOAD_KEY, JSON.stringify(left));
});

function takeOverFromReload(): Handover {
  try {
    const left: Handover = JSON.parse(sessionStorage.getItem(RELOAD_KEY) ?? "{}");
    sessionStorage.removeItem(RELOAD_KEY);

    const [navigation] = performance.getEntriesByType("navigation") as PerformanceNavigationTiming[];
    return takeOver(left, navigation?.type, Date.now());
  } catch {
    // Without storage, the user presses Pay again.
    return {};
  }
}

/** Whether Pay was pressed for a purchase in this tab. It stays so after a reload. */
export function isConfirmed(id: string): boolean {
  return confirmed.get().includes(id);
}

/** Like {@link isConfirmed}, and follows changes. */
export function useIsConfirmed(id: string): boolean {
  return useStore(confirmed).includes(id);
}

/** Lets this tab pay for a purchase, or takes that back. */
export function setConfirmed(id: string, isOn: boolean): void {
  const others = confirmed.get().filter((other) => other !== id);
  confirmed.set(isOn ? [...others, id] : others);
}

const getKey = (network: string): string => `purchases/${network}`;

/** This browser's purchases on a network, newest first. */
export function usePurchases(network: string): readonly Purchase[] {
  return useSetting<readonly Purchase[]>(getKey(network)).value ?? [];
}

/** Adds or replaces a purchase. */
export function savePurchase(network: string, purchase: Purchase): Promise<void> {
  return replace(network, purchase.id, [purchase]);
}

/** Takes a purchase out of the header. Its job or batch stays. */
export function removePurchase(network: string, id: string): Promise<void> {
  setConfirmed(id, false);
  return replace(network, id, []);
}

function replace(network: string, id: string, added: readonly Purchase[]): Promise<void> {
  const key = getKey(network);
  return exclusively(key, async () => {
    const stored = (await readSetting<readonly Purchase[]>(key)) ?? [];
    await writeSetting(key, [...added, ...stored.filter((other) => other.id !== id)]);
  });
}
