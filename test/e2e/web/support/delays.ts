// Seeded delays of storage, RPC calls and the wallet. They provoke the races that a busy machine finds only by chance.
import { crc32 } from "node:zlib";
import type { BrowserContext } from "@playwright/test";
import { seededRandom } from "@quorate/testkit";

export const SEED: number = Number(process.env.SEED ?? 1);

/** The delays of each kind in milliseconds. A page goes through them in a cycle. */
type Schedule = Readonly<Record<"storage" | "rpc" | "wallet", number[]>>;

const CYCLE_LENGTH = 256;

/**
 * Adds delays to all pages of a context.
 *
 * @param name Tells visitors apart, so that each gets other delays from one seed.
 */
export async function addDelays(context: BrowserContext, rpc: string, name: string): Promise<void> {
  const random = seededRandom(crc32(`${SEED} ${name}`));
  const draw = (share: number, maxMs: number): number[] =>
    Array.from({ length: CYCLE_LENGTH }, () => (random.next() < share ? random.integer(1, maxMs) : 0));

  // A few long delays reorder more than many short ones. Those of storage cost CPU time.
  const schedule: Schedule = { storage: draw(0.1, 100), rpc: draw(0.15, 400), wallet: draw(0.3, 400) };
  await context.addInitScript(installDelays, { rpc, schedule });
}

/** Runs in the page. */
function installDelays({ rpc, schedule }: { readonly rpc: string; readonly schedule: Schedule }): void {
  const { fetch, setTimeout } = window;
  const takeDelayMs = (kind: keyof Schedule): number => {
    const ms = schedule[kind].shift() ?? 0;
    schedule[kind].push(ms);
    return ms;
  };
  const delay = async (kind: keyof Schedule): Promise<void> => {
    const ms = takeDelayMs(kind);
    if (ms > 0) await new Promise((resolve) => setTimeout(resolve, ms));
  };

  window.delayWallet = () => delay("wallet");

  // The response is late rather than the request, so it may be outdated when it arrives.
  window.fetch = (input, init) => {
    const url = input instanceof Request ? input.url : String(input);
    const response = fetch(input, init);
    return url.startsWith(rpc) ? response.finally(() => delay("rpc")) : response;
  };

  // A transaction queues behind one that keeps its stores busy, so all of IndexedDB's guarantees still hold.
  const { transaction } = IDBDatabase.prototype;
  IDBDatabase.prototype.transaction = function (this: IDBDatabase, ...args: Parameters<typeof transaction>) {
    const ms = takeDelayMs("storage");
    if (ms > 0) {
      const blocker = transaction.call(this, args[0], "readwrite");
      const store = blocker.objectStore(blocker.objectStoreNames[0] as string);
      const end = performance.now() + ms;
      const keepBusy = (): void => {
        if (performance.now() < end) store.getKey(0).addEventListener("success", keepBusy);
      };
      keepBusy();
    }

    return transaction.apply(this, args);
  };
}
