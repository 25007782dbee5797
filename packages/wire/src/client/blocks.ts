// Stores and fetches content-addressed blocks.
import {
  type Clock,
  checkOptions,
  isQuorateError,
  MAX_BLOCK_BYTES,
  type MarketDomain,
  unixSeconds,
  verifyBlockAsync,
} from "@quorate/core/internal";
import { relayError } from "../errors.ts";
import { MAX_MESSAGE_BYTES } from "../limits.ts";
import { blockStateSchema } from "../pages.ts";
import { routes, routeUrl } from "../routes.ts";
import { signUpload } from "../upload-claim.ts";
import type { FanOut } from "./fan-out.ts";
import { MIN_RATES } from "./progress.ts";
import { badResponse, type Exchange, exchangeBytes, parseJson } from "./transport.ts";
import type { CallOptions, PutBlockOptions, RelayClient } from "./types.ts";

/** The last second of the year 9999. A relay that claims more would break the formatting of dates. */
const MAX_DATE_S = 253_402_300_799;

/** Any answer starts the other relays' grace period. */
const isAnswer = (): boolean => true;

/** Creates a relay client's calls for blocks. */
export function createBlockCalls(
  { withSignal, askAll, askAny, writeAll }: FanOut,
  fetch_: typeof fetch,
  { timeoutMs, domain, clock }: { readonly timeoutMs: number; readonly domain: MarketDomain; readonly clock: Clock },
): Pick<RelayClient, "putBlock" | "getBlock" | "checkBlock" | "getBlockExpiry"> {
  /** The size of all uploads that share the link right now. */
  let uploadingBytes = 0;

  async function fetchBlock(
    cid: string,
    url: string,
    signal: AbortSignal,
    onBytes: Exchange["onBytes"],
  ): Promise<Uint8Array> {
    const target = routeUrl(url, routes.getBlock, { cid }, { format: "raw" });
    const bytes = await exchangeBytes(fetch_, {
      url: target,
      method: "GET",
      headers: { accept: "application/vnd.ipld.raw" },
      signal,
      timeoutMs,
      minRate: MIN_RATES.block,
      onBytes,
      maxBytes: MAX_BLOCK_BYTES,
    });

    if (!(await verifyBlockAsync(cid, bytes))) throw badResponse(target, "its bytes don't match the CID");
    return bytes;
  }

  /** Returns a block's expiry at a relay in Unix seconds, or 0 if it's missing. */
  async function readExpiry(url: string, cid: string, signal: AbortSignal): Promise<number> {
    const target = routeUrl(url, routes.getBlockState, { cid });
    const headers = { accept: "application/json" };
    try {
      const exchange = { url: target, method: "GET" as const, headers, signal, timeoutMs, maxBytes: MAX_MESSAGE_BYTES };
      return blockStateSchema.parse(parseJson(await exchangeBytes(fetch_, exchange), target)).expiry;
    } catch (error) {
      if (isQuorateError(error) && error.details?.status === 404) return 0;
      throw error;
    }
  }

  /** A relay that fails counts as one without the block. */
  async function readExpiryOrZero(url: string, cid: string, signal: AbortSignal): Promise<number> {
    try {
      return await readExpiry(url, cid, signal);
    } catch {
      signal.throwIfAborted();
      return 0;
    }
  }

  /** Gives an upload the time that a slow link needs for it and the others, for as long as it `isAwaited`. */
  async function upload(url: string, body: Blob, signal: AbortSignal, isAwaited: () => boolean): Promise<void> {
    const startedAt = performance.now();
    let sharedBytes = 0;
    const mayBeUploading = (): boolean => {
      sharedBytes = Math.max(sharedBytes, uploadingBytes);
      return isAwaited() && performance.now() - startedAt < Math.min(sharedBytes / MIN_RATES.link, 30 * timeoutMs);
    };

    const headers = { "content-type": "application/vnd.ipld.raw", accept: "application/json" };
    const limits = { timeoutMs: 3 * timeoutMs, mayBeUploading, maxBytes: MAX_MESSAGE_BYTES };
    uploadingBytes += body.size;
    try {
      await exchangeBytes(fetch_, { url, method: "PUT", headers, body, signal, ...limits });
    } finally {
      uploadingBytes -= body.size;
    }
  }

  return {
    putBlock: async (cid, bytes, options: PutBlockOptions = {}) => {
      checkOptions("putBlock", options, { signal: true, until: true, uploader: true });
      const { signal, until, uploader } = options;
      if (!(await verifyBlockAsync(cid, bytes))) {
        throw relayError("BLOCK_MISMATCH", `The bytes don't match ${cid.slice(0, 80)}, or are larger than 1 MiB.`);
      }

      const claim = uploader && (await signUpload(cid, uploader, domain, unixSeconds(clock)));

      // It's read when sent, so a page's main thread copies it once for all relays.
      const body = new Blob([new Uint8Array(bytes)]);
      // Uploads that share a link end at about the same time. One that lags far behind has a hung relay.
      let storedAt = Infinity;
      const isAwaited = (): boolean => performance.now() < storedAt + timeoutMs;

      return writeAll(`The block ${cid}`, signal, async (url, inner) => {
        const isKept = until !== undefined && (await readExpiryOrZero(url, cid, inner)) >= until;
        if (!isKept) await upload(routeUrl(url, routes.putBlock, { cid }, claim), body, inner, isAwaited);
        storedAt = performance.now();
      });
    },

    getBlock: async (cid, options: CallOptions = {}) => {
      checkOptions("getBlock", options, { signal: true });
      return askAny(cid, options.signal, (...from) => fetchBlock(cid, ...from));
    },

    checkBlock: (cid, { signal }: CallOptions = {}) =>
      askAny(cid, signal, async (url, inner, onBytes) => {
        if ((await readExpiryOrZero(url, cid, inner)) === 0) await fetchBlock(cid, url, inner, onBytes);
      }),

    getBlockExpiry: (cid, { signal }: CallOptions = {}) =>
      withSignal(signal, async (inner) => {
        const { values } = await askAll(inner, isAnswer, (url) => readExpiry(url, cid, inner));
        const latest = Math.max(0, ...values.filter((expiry) => expiry <= MAX_DATE_S));
        return latest === 0 ? undefined : latest;
      }),
  };
}
