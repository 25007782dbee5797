// Where a check's link leads.
import { withTimeout } from "@quorate/chain/internal";
import { isQuorateError, RetryableError } from "@quorate/core";
import type { FetchedDataset } from "../fetch-dataset.ts";
import { findApp } from "./find-app.ts";
import type { CheckRecord } from "./record.ts";
import type { CheckClient } from "./types.ts";

const TIMEOUT_MS = 30_000;

/**
 * The data provider's consent page, or the network's web app if it has none.
 *
 * @throws FatalError `APP_NOT_FOUND`
 */
export async function findPage(
  client: CheckClient,
  { consentPage }: FetchedDataset,
  signal: AbortSignal | undefined,
): Promise<Pick<CheckRecord, "app" | "isHosted">> {
  if (consentPage !== undefined) return { app: consentPage.url, isHosted: true };

  try {
    return { app: await findApp(client, signal) };
  } catch (error) {
    if (client.ownApp === undefined || !isQuorateError(error, "APP_NOT_FOUND")) throw error;
    return { app: client.ownApp };
  }
}

/**
 * Checks that a consent page can read a published invitation. One relay may have several names, so without a common
 * one, the page itself is asked.
 *
 * @throws RetryableError `NO_COMMON_RELAY`
 */
export async function requireCommonRelay(
  { relays, fetch = globalThis.fetch }: CheckClient,
  { consentPage: page }: FetchedDataset,
  secret: string,
  signal: AbortSignal = new AbortController().signal,
): Promise<void> {
  if (page === undefined || relays.urls.some((url) => page.relays.includes(new URL(url).origin))) return;

  const open = (limit: AbortSignal) => fetch(page.url + secret, { method: "HEAD", redirect: "error", signal: limit });
  const response = await withTimeout(TIMEOUT_MS, signal, open).catch(() => undefined);
  signal.throwIfAborted();
  if (response?.ok) return;

  throw new RetryableError(
    "NO_COMMON_RELAY",
    "The data provider reads none of your relays, so the link wouldn't open. You haven't paid. " +
      `Add one of its relays to your network: ${page.relays.join(", ")}. If it runs a version before 0.6.0, ask it to upgrade.`,
  );
}
