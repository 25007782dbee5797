// How benchmarks and chaos scenarios use the SDK: as its guide tells a backend to.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pause } from "@quorate/core/internal";
import { type Connection, connect, RetryableError } from "@quorate/sdk/node";
import { loadKeystore } from "@quorate/service/internal";
import type { LocalMarket } from "../../packages/devnet/src/market.ts";

const RETRY_MS = 2_000;

/**
 * Connects a local market's requester.
 *
 * @param changes Replaces members of the network file.
 */
export async function connectToMarket(
  { folder, requester }: Pick<LocalMarket, "folder"> & { readonly requester: { readonly home: string } },
  changes: object = {},
): Promise<Connection> {
  const { home } = requester;
  const passphrase = readFileSync(join(home, "passphrase"), "utf8").trim();
  const wallet = await loadKeystore(join(home, "keys", "requester.json"), passphrase);
  const network = { ...JSON.parse(readFileSync(join(folder, "network.json"), "utf8")), ...changes };
  return await connect({ network, wallet, home, passphrase });
}

/** Repeats a call after a retryable error, and after no other. */
export async function repeatIfRetryable<T>(
  call: () => Promise<T>,
  signal: AbortSignal,
  onRetry: (text: string) => void,
): Promise<T> {
  for (;;) {
    try {
      return await call();
    } catch (error) {
      if (!(error instanceof RetryableError)) throw error;
      onRetry(`${error.code}: ${error.message.split("\n", 1)[0]}`);
    }
    await pause(RETRY_MS, signal);
  }
}
