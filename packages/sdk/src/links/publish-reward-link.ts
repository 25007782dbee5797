import {
  checkOptions,
  concatBytes,
  FatalError,
  MAX_BLOCK_BYTES,
  type OptionNames,
  type Request,
  requestTypes,
  utf8,
  ZERO_ADDRESS,
  ZERO_HASH,
} from "@quorate/core/internal";
import { encodeLinkBlock, MAX_LINK_HEADER_BYTES } from "@quorate/wire/internal";
import { type Address, type Hex, isAddressEqual, sha256 } from "viem";
import { read } from "../chain/reading/read.ts";
import { getRecordKey, isAccepted, MAX_RESULTS, readResultRecords, requireRegistry } from "../chain/result-registry.ts";
import { requireAccount } from "../chain/sending/send-call.ts";
import { untilMined } from "../chain/sending/until-mined.ts";
import type { Requester } from "../jobs/steps/index.ts";
import { formatLink, generateLinkKey, type Link } from "../verify/parse/link.ts";
import type { LinkSource } from "../verify/parse/link-blocks.ts";
import { encodeLinkFile, parseLinkFile } from "../verify/parse/link-file.ts";
import { encodeRewardAnnouncement } from "../verify/parse/reward-announcement.ts";
import { seal } from "../verify/parse/seal.ts";
import { getKeptUntil } from "../verify/read/read-link.ts";
import { uploadLink } from "./announce.ts";
import { chooseApp } from "./choose-app.ts";
import { keepLink, type PublishClient, recordBlock } from "./publish-result.ts";
import {
  fetchList,
  findReward,
  getListName,
  isListBounded,
  type LinkedList,
  MAX_LIST_ROWS,
  openRewardLink,
  type RewardList,
} from "./reward-link.ts";

/** The parts of a `JobClient` that {@link publishRewardLink} uses. */
type PublisherClient = PublishClient & {
  readonly requester: Pick<Requester, "listJobs">;
  readonly secret?: Uint8Array | undefined;
  readonly earlierSecrets?: readonly Uint8Array[] | undefined;
};

/** Parameters of {@link publishRewardLink}. */
export type PublishRewardLinkParameters = {
  /** Address of the `RewardDistributor`. */
  readonly distributor: Address;
  /** The URL of the network's web app. Undefined takes the first relay that serves one, or else the first relay. */
  readonly app: string | undefined;
  /** The `file` of an earlier call. Without it, the client's account becomes the publisher of a new link. */
  readonly file?: string | undefined;
  /**
   * A list to add: a table with the columns `account` and `amount`, and the `decimals` that `reward-root` reads it
   * with. Up to 20,000 rows fit, if it has no other columns and no amount has more than 30 digits.
   */
  readonly list?: { readonly text: string; readonly decimals: number } | undefined;
  readonly signal?: AbortSignal | undefined;
};

/** What {@link publishRewardLink} returns. */
export type PublishedRewardLink = {
  /** Where members claim. It stays the same for all lists. */
  readonly url: string;
  /** The link with the given, active and proposed lists. Save it for the next call. It shows as much as the link. */
  readonly file: string;
  /** Until when the servers keep all of it, in Unix seconds. Undefined if they don't say. */
  readonly keptUntil: number | undefined;
  /** Whether `list` is on the link. False without a `list`. */
  readonly isListed: boolean;
};

type SealedList = { readonly root: Hex; readonly sealed: Uint8Array };
type Call = { readonly signal: AbortSignal | undefined };

const PUBLISH_REWARD_LINK_PARAMETERS: OptionNames<PublishRewardLinkParameters> = {
  distributor: true,
  app: true,
  file: true,
  list: true,
  signal: true,
};

/**
 * Makes or renews the one link on which a distributor's members claim, and adds a list to it. Adding takes one
 * transaction from the link's publisher, and other accounts only renew. Repeating a call, also after a crash, adds
 * nothing. Servers keep a list for a year if the key store has an accepted job of the publisher, otherwise for 90 days.
 *
 * @throws FatalError `LINK_FULL`, `LINK_INVALID` for another distributor's file, `USAGE_PROGRAM` for a list that
 *   `reward-root` rejects, `REWARD_DISTRIBUTOR_MISSING`, `DRAW_REGISTRY_MISSING`; `RELAY_PUBLISH_FAILED`; the errors of
 *   a write action.
 */
export async function publishRewardLink(
  client: PublisherClient,
  parameters: PublishRewardLinkParameters,
): Promise<PublishedRewardLink> {
  checkOptions("publishRewardLink", parameters, PUBLISH_REWARD_LINK_PARAMETERS);
  const { distributor, file, list, signal } = parameters;
  const source = file === undefined ? await createLink(client, distributor) : parseLinkFile(file);
  const { link, announcement, block, active, proposed } = await openRewardLink(client, source, { signal });
  if (!isAddressEqual(announcement.distributor, distributor)) {
    throw new FatalError(
      "LINK_INVALID",
      `This link's file is for the distributor ${announcement.distributor}, not ${distributor}. Use that one's own ` +
        "file, or none for a new link.",
    );
  }

  const { publisher } = announcement;
  const given =
    list && (await addList(client, { ...source, block, publisher }, await sealList(link, list), { signal }));

  const lists = [given, active, proposed].flatMap((each) => (each?.state === "found" ? [each] : []));
  const results = lists.filter(({ root }, at) => lists.findIndex((each) => each.root === root) === at);
  const opened = { link, block, results };
  await uploadLink(client.relays, opened, { signal });

  const [app, keptUntil] = await Promise.all([
    chooseApp(client, parameters),
    getKeptUntil(client.relays, opened, { signal }),
  ]);
  return { url: formatLink(app, link), file: encodeLinkFile(opened), keptUntil, isListed: given?.state === "found" };
}

/** With the account's secret, a call whose file was never saved is followed by the same link, not by a second one. */
async function createLink(context: PublisherClient, distributor: Address): Promise<LinkSource> {
  const { client, secret = context.earlierSecrets?.[0] } = context;
  const { chainId, market } = client;
  const json = encodeRewardAnnouncement({ chainId, market, distributor, publisher: requireAccount(client).address });
  await requireRegistry(client);

  const key = generateLinkKey(secret && concatBytes(utf8(JSON.stringify(json)), secret));
  const block = encodeLinkBlock({ kind: "announcement" }, (await seal(json, key)) as Uint8Array);
  return { hash: sha256(block), key, blocks: [block] };
}

/**
 * Encrypts a list for a link, and computes its root.
 *
 * @throws FatalError `LINK_FULL`, `USAGE_PROGRAM`
 */
export async function sealList({ key }: Link, { text, decimals }: RewardList): Promise<SealedList> {
  const list = { text, decimals };
  const sealed = isListBounded(list) ? await seal(list, key) : undefined;
  if (sealed === undefined || sealed.length + MAX_LINK_HEADER_BYTES > MAX_BLOCK_BYTES) {
    throw new FatalError(
      "LINK_FULL",
      `This list is too large for a link, which holds ${MAX_LIST_ROWS.toLocaleString("en")} rows of an account and ` +
        "an amount. Remove other columns, or share the job's certificate as a file.",
    );
  }

  const { root } = await findReward(list).catch((cause: Error) => {
    throw new FatalError("USAGE_PROGRAM", `This list can't go on a link. ${cause.message}`, { cause });
  });
  return { root, sealed };
}

async function addList(
  context: PublisherClient,
  source: LinkSource & { readonly block: Uint8Array; readonly publisher: Address },
  { root, sealed }: SealedList,
  { signal }: Call,
): Promise<LinkedList> {
  const { client, sending = (send) => send() } = context;
  const { publisher, blocks = [] } = source;
  const find = (added: readonly Uint8Array[]): Promise<LinkedList> =>
    fetchList(context, { ...source, blocks: [...blocks, ...added] }, { publisher, root }, { signal });

  const before = await find([]);
  const account = client.wallet?.account?.address;
  if (before.state === "found" || account === undefined || !isAddressEqual(account, publisher)) return before;

  const name = getListName(source, root);
  const paid = await findAcceptedRequest(context, publisher);
  const header = { kind: "result", announcement: source.hash, request: paid ?? getEmptyRequest(publisher) } as const;
  const toBlock = (index: number): Uint8Array =>
    encodeLinkBlock({ ...header, recordKey: getRecordKey(name, index) }, sealed);

  const added = await sending(async () => {
    // A pending transaction of a killed process may be this same record.
    await untilMined(client, { signal });
    const records = await readResultRecords(client.public, { requester: publisher, name }, client.agreement);

    // A recorded block that the servers lack may be one that we can make again.
    const current = await find(records.map((_, index) => toBlock(index)));
    if (current.state === "found") return current;
    if (records.length >= MAX_RESULTS)
      throw new FatalError("LINK_FULL", "This list was recorded and lost too often. Use a file that still has it.");

    const block = toBlock(records.length);
    return await recordBlock(context, { block, recordKey: getRecordKey(name, records.length), signal }, async () => {
      const after = await find([block]);
      return after.state === "found" ? after : undefined;
    });
  });

  if (paid !== undefined) await keepLink(context, { block: source.block, results: [added] }, signal);
  return added;
}

async function findAcceptedRequest(
  { client, requester }: PublisherClient,
  account: Address,
): Promise<Request | undefined> {
  for (const { request } of (await requester.listJobs()).toReversed()) {
    const isOwn = isAddressEqual(request.requester, account);
    if (isOwn && (await read(isAccepted(client.public, client, request)))) return request;
  }
  return undefined;
}

/** Servers need a request in every result's header. This one belongs to no job. */
function getEmptyRequest(requester: Address): Request {
  const zeros: Readonly<Record<string, unknown>> = {
    address: ZERO_ADDRESS,
    bytes32: ZERO_HASH,
    uint96: 0n,
    uint256: 0n,
  };
  const fields = requestTypes.Request.map(({ name, type }) => [name, zeros[type] ?? 0]);
  return { ...Object.fromEntries(fields), requester };
}
