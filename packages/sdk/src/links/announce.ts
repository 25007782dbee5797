import { cidOfRawHash, FatalError, isQuorateError, MAX_BLOCK_BYTES } from "@quorate/core/internal";
import { encodeLinkBlock, type RelayClient } from "@quorate/wire/internal";
import { sha256 } from "viem";
import { readCommitment } from "../chain/draws/registry.ts";
import { readResultRecords, requireRegistry } from "../chain/result-registry.ts";
import { encodeAnnouncement, isDraw, type LinkAnnouncement, parseAnnouncement } from "../verify/parse/announcement.ts";
import { generateLinkKey } from "../verify/parse/link.ts";
import { type LinkBlocks, listBlocks } from "../verify/parse/link-blocks.ts";
import { seal } from "../verify/parse/seal.ts";
import type { LinkClient, OpenedLink } from "../verify/read/read-link.ts";

type Call = { readonly signal?: AbortSignal | undefined };

/**
 * Makes a new link, and uploads its encrypted announcement. It sends no transaction, and needs no signature.
 *
 * @throws FatalError `LINK_NAME_USED`, `USAGE_PROGRAM`, `DRAW_NAME_INVALID`, `DRAW_REGISTRY_MISSING`;
 *   `RELAY_PUBLISH_FAILED`; the errors of a chain read.
 */
export async function announce(
  context: LinkClient,
  given: Omit<LinkAnnouncement, "chainId" | "market">,
  call: Call = {},
): Promise<OpenedLink> {
  const { client, relays } = context;
  const json = encodeAnnouncement({ ...given, chainId: client.chainId, market: client.market });
  const announcement = parseAnnouncement(JSON.parse(JSON.stringify(json)));
  await requireUsableMapping(given);
  await Promise.all([requireUnusedName(context, announcement), requireRegistry(client)]);

  const key = generateLinkKey();
  const sealed = await seal(json, key);
  const block = sealed && encodeLinkBlock({ kind: "announcement" }, sealed);
  if (block === undefined || block.length > MAX_BLOCK_BYTES)
    throw new FatalError("USAGE_PROGRAM", "These rules are too long for a link. Shorten the filters or settings.");

  const opened = { link: { hash: sha256(block), key }, announcement, block, results: [] };
  await uploadLink(relays, opened, call);
  return opened;
}

/**
 * Gives every server a link's announcement and results. That puts back one that has expired, and renews any other.
 *
 * @throws `RELAY_PUBLISH_FAILED` if no server takes one of them.
 */
export async function uploadLink(relays: RelayClient, opened: LinkBlocks, call: Call = {}): Promise<void> {
  // The announcement goes last. After a paid result, a server has room for it even if free links have used up theirs.
  for (const block of listBlocks(opened).toReversed()) await relays.putBlock(cidOfRawHash(sha256(block)), block, call);
}

/**
 * Renews an announcement before its job is paid for. It may have come from a file.
 *
 * @throws `RELAY_PUBLISH_FAILED` if every server's operator has removed it. Any other failure may have passed by the
 *   time that there is a result.
 */
export async function requireServed(relays: RelayClient, { block }: OpenedLink, call: Call = {}): Promise<void> {
  await uploadLink(relays, { block, results: [] }, call).catch((error: unknown) => {
    const codes = isQuorateError(error) ? String(error.details?.codes).split(",") : undefined;
    if (codes === undefined || codes.every((code) => code === "LINK_REMOVED")) throw error;
  });
}

async function requireUsableMapping(given: Omit<LinkAnnouncement, "chainId" | "market">): Promise<void> {
  // It imports the table reader, which a page with a link's rules doesn't need.
  const { findMappingProblem } = await import("./mapping-problem.ts");
  const problem = await findMappingProblem(given);
  if (problem !== undefined) throw new FatalError("USAGE_PROGRAM", `${problem} Nothing was announced.`);
}

async function requireUnusedName({ client }: LinkClient, announcement: LinkAnnouncement): Promise<void> {
  const { requester, name, program } = announcement;
  const [records, lock] = await Promise.all([
    readResultRecords(client.public, announcement, client.agreement),
    isDraw(program) ? readCommitment(client.public, requester, { name }, client.agreement) : undefined,
  ]);
  if (records.length === 0 && lock === undefined) return;

  throw new FatalError(
    "LINK_NAME_USED",
    "Your account has already used this name, or one that looks like it. Choose another, for example with the date.",
  );
}
