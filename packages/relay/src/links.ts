// How long a relay keeps the blocks behind short links, and which of them its operator has removed.
import { cidOfRawHash, type Hex, isQuorateError, isRawCid, type Logger, pause } from "@quorate/core/internal";
import { createRateLimiter } from "@quorate/service/internal";
import { parseLinkBlock, relayError } from "@quorate/wire/internal";
import { sha256 } from "viem";
import type { Uploader } from "./admission/blocks.ts";
import type { BlockStore, Placement } from "./blocks.ts";
import type { Storage } from "./storage.ts";

type LinkOptions = {
  readonly removedLinks: readonly Hex[];
  readonly isPaidResult: (block: Uint8Array) => Promise<boolean>;
  readonly logger: Logger;
};

const FREE_LIFETIME_S = 90 * 86_400;
const PAID_LIFETIME_S = 365 * 86_400;

/** How long an upload waits for the chain. */
const CHECK_TIMEOUT_MS = 3_000;
/** Per source, so that a stranger can't use up the quota of the operator's RPC endpoint. */
const CHECKS_PER_MINUTE = 30;

/** An expiry in the past. Zero would mark an unfinished upload. */
const EXPIRED = 1;

/** Adds the rules for links to a block store, and lets removed links expire at once. */
export async function addLinkRules(blocks: BlockStore, storage: Storage, options: LinkOptions): Promise<BlockStore> {
  const { db } = storage;
  const { removedLinks, isPaidResult, logger } = options;
  const removed = new Set(removedLinks);
  const checks = createRateLimiter(CHECKS_PER_MINUTE);
  await expireLinks(storage, removedLinks);

  /** False if the chain doesn't answer. The uploader sees the shorter expiry, and can upload the block again. */
  async function askChain(block: Uint8Array, { source }: Uploader): Promise<boolean> {
    if (!checks.spend(source, 1)) return false;

    const answered = new AbortController();
    const timeout = pause(CHECK_TIMEOUT_MS, answered.signal).then(() => Promise.reject(new Error("Timed out.")));
    try {
      return await Promise.race([isPaidResult(block), timeout]);
    } catch (error) {
      // An endpoint's error can contain its URL, with an API key.
      logger.warn("link_check_failed", { code: isQuorateError(error) ? error.code : undefined });
      return false;
    } finally {
      answered.abort();
    }
  }

  /** Until when a link's paid results are kept. Undefined if it has none. */
  async function findPaidExpiry(link: Hex, nowS: number): Promise<number | undefined> {
    const ofLink = db.query.selectFrom("blocks").select("expiry").where("link", "=", link);
    const paidResults = ofLink.where("pool", "=", "paid-links").where("cid", "!=", cidOfRawHash(link));
    const [[latest]] = await db.read(paidResults.where("expiry", ">", nowS).orderBy("expiry", "desc").limit(1));
    return latest?.expiry;
  }

  /** Gives a stored announcement the time of its paid result. */
  async function extendAnnouncement(link: Hex, uploader: Uploader, nowS: number): Promise<void> {
    const cid = cidOfRawHash(link);
    if ((await blocks.find(cid, nowS)) === undefined) return;

    const bytes = await storage.bytes.get(cid);
    const isAnnouncement = bytes !== undefined && parseLinkBlock(bytes)?.kind === "announcement";
    if (isAnnouncement && sha256(bytes) === link) await put(cid, bytes, uploader, nowS);
  }

  async function put(cid: string, bytes: Uint8Array, uploader: Uploader, nowS: number): Promise<boolean> {
    const header = parseLinkBlock(bytes);
    if (header === undefined) return await blocks.put(cid, bytes, uploader, nowS);

    const link = header.kind === "result" ? header.announcement : sha256(bytes);
    if (removed.has(link)) throw relayError("LINK_REMOVED", "This server's operator has removed the link.");

    // A program's output can look like a link's block. Its provider must not be refused for the links' quota.
    if (uploader.isResult || !isRawCid(cid)) return await blocks.put(cid, bytes, uploader, nowS, { link });

    const store = (placement: Placement): Promise<boolean> =>
      blocks.put(cid, bytes, { ...uploader, isTrusted: false }, nowS, { link, ...placement });
    const storeFree = (): Promise<boolean> => store({ pool: "links", expiry: nowS + FREE_LIFETIME_S });
    const storePaid = (expiry: number): Promise<boolean> =>
      store({ pool: "paid-links", expiry }).catch((error: unknown) =>
        isNoRoom(error) ? storeFree() : Promise.reject(error),
      );

    if (header.kind === "announcement") {
      const paidExpiry = await findPaidExpiry(link, nowS);
      return await (paidExpiry === undefined ? storeFree() : storePaid(Math.max(paidExpiry, nowS + FREE_LIFETIME_S)));
    }
    if (!(await askChain(bytes, uploader))) return await storeFree();

    const isNew = await storePaid(nowS + PAID_LIFETIME_S);
    await extendAnnouncement(link, uploader, nowS);
    return isNew;
  }

  return { ...blocks, put };
}

function isNoRoom(error: unknown): boolean {
  return isQuorateError(error, "RELAY_FULL") || isQuorateError(error, "SOURCE_QUOTA_EXCEEDED");
}

/** The collector then deletes their bytes. A stored announcement may have only its CID. */
async function expireLinks({ db }: Storage, links: readonly Hex[]): Promise<void> {
  if (links.length === 0) return;

  const expire = db.query.updateTable("blocks").set({ expiry: EXPIRED });
  await db.write({
    statements: [expire.where("link", "in", links), expire.where("cid", "in", links.map(cidOfRawHash))],
  });
}
