// What a member knows of its market: the deployment that the link pins, the listing from the chain, and the entries
// that accounts sign about themselves. Any server may hand out what is signed, and copies merge in any order.
import {
  type Address,
  addressSetting,
  canonicalJson,
  foundingProvidersSetting,
  type Hex,
  typedDomain,
  urlSetting,
} from "@quorate/core/internal";
import { isAddressEqual, type LocalAccount, type TypedDataDefinition, verifyTypedData } from "viem";
import * as z from "zod";
import {
  type FoundingProvider,
  NETWORK_NAME,
  type NetworkFile,
  parseNetworkFile,
} from "../../chain/clients/network.ts";
import { type Listing, listingSchema } from "./listing.ts";
import { isOrigin, keepReachable, replaceServers } from "./urls.ts";

/** What the link pins. */
export type Deployment = {
  readonly name: string;
  /** The account that created the job market. */
  readonly launcher: Address;
  /** The nonce of the launcher's transaction that created the job market. */
  readonly nonce: number;
  /** The network file, without endpoints, relays and founders. */
  readonly network: Readonly<Record<string, unknown>>;
  readonly sequence: number;
  /** The launcher's. The copy on the chain needs none. */
  readonly signature?: Hex | undefined;
};

type Signed = {
  readonly signer: Address;
  /** Of a signer's statements, the one with the highest sequence counts. */
  readonly sequence: number;
  readonly signature: Hex;
};

/** What a member does in the market. */
export type Role = "requester" | "provider" | "data-provider";

/** What a member says about itself. */
export type Entry = Signed & {
  readonly name?: string | undefined;
  readonly roles: readonly Role[];
  /** The URL of its `quorate serve`. */
  readonly server?: string | undefined;
  readonly dataProviderUrl?: string | undefined;
};

/** Whom the launcher has admitted, in a market that isn't listed on its chain. */
export type Roster = Signed & {
  readonly founders: readonly FoundingProvider[];
  /** Accounts whose servers every member uses. */
  readonly members: readonly Address[];
};

/** The part of a directory that changes without a new link. */
export type Statements = { readonly roster?: Roster | undefined; readonly entries: readonly Entry[] };

/** What a server hands out. */
export type Directory = Statements & {
  readonly version: 1;
  readonly deployment: Deployment;
  /** It outranks all that the launcher signs. A server's copy only ever confirms the member's own reading. */
  readonly listing?: Listing | undefined;
};

/** The most accounts that a roster admits. */
export const MAX_MEMBERS = 64;

/** Anyone can add an entry, so only this many of strangers are kept. */
export const MAX_STRANGERS = 64;

/** Whether a member may have this name. */
export function isMemberName(text: string): boolean {
  return text === text.trim() && /^[^\p{C}\p{Zl}\p{Zp}]+$/u.test(text) && text.length <= 100;
}

const origin = urlSetting.refine(isOrigin);
const signed = {
  signer: addressSetting,
  sequence: z.int().positive(),
  signature: z.custom<Hex>((value) => typeof value === "string" && /^0x[0-9a-f]{130}$/i.test(value)),
};
const entrySchema = z.object({
  ...signed,
  name: z.string().refine(isMemberName).optional(),
  roles: z.array(z.enum(["requester", "provider", "data-provider"])).max(3),
  server: origin.optional(),
  dataProviderUrl: origin.optional(),
});
const roster = z
  .object({ ...signed, founders: foundingProvidersSetting, members: z.array(addressSetting).max(MAX_MEMBERS) })
  .optional();

/** What one request may add to a server's directory. */
export const updateSchema: z.ZodType<Statements, unknown> = z.object({ roster, entries: z.array(entrySchema).max(1) });

/** Checks the form of a directory, but no signature. */
export const directorySchema: z.ZodType<Directory, unknown> = z.object({
  version: z.literal(1),
  deployment: z.object({
    name: z.string().regex(NETWORK_NAME),
    launcher: addressSetting,
    nonce: z.int().min(0),
    network: z.record(z.string(), z.unknown()),
    sequence: signed.sequence,
    signature: signed.signature.optional(),
  }),
  listing: listingSchema.optional(),
  roster,
  entries: z.array(entrySchema).max(1 + MAX_MEMBERS + MAX_STRANGERS),
});

/** Signs an entry or a roster that replaces `previous`. */
export async function signStatement<Body extends object>(
  deployment: Deployment,
  account: LocalAccount,
  body: Body,
  previous: Signed | undefined,
): Promise<Body & Signed> {
  const unsigned = { ...body, signer: account.address, sequence: getNextSequence(previous) };
  return { ...unsigned, signature: await account.signTypedData(toTypedData(deployment, unsigned)) };
}

/** The time lets a restored backup outrank statements that it doesn't know. */
export function getNextSequence(previous: Pick<Signed, "sequence"> | undefined): number {
  return Math.max(Date.now(), (previous?.sequence ?? 0) + 1);
}

/** What is signed for a statement about a market. */
export function toTypedData({ network }: Pick<Deployment, "network">, statement: object): TypedDataDefinition {
  const unsigned = JSON.parse(JSON.stringify({ ...statement, signature: undefined }));
  return {
    domain: typedDomain(parseNetworkFile(network)),
    types: { DirectoryStatement: [{ name: "json", type: "string" }] },
    primaryType: "DirectoryStatement",
    message: { json: canonicalJson(unsigned) },
  };
}

/** Picks the statements that are new to a directory and correctly signed. */
export async function selectNews(directory: Directory, { roster, entries }: Statements): Promise<Statements> {
  const { deployment } = directory;
  const isNews = async (statement: Signed, known: Signed | undefined): Promise<boolean> => {
    if (!isNewer(statement, known)) return false;
    const { signer: address, signature } = statement;
    return await verifyTypedData({ ...toTypedData(deployment, statement), address, signature }).catch(() => false);
  };

  const isLaunchers = roster !== undefined && isAddressEqual(roster.signer, deployment.launcher);
  const isNewRoster = directory.listing === undefined && isLaunchers && (await isNews(roster, directory.roster));
  const verdicts = await Promise.all(entries.map((entry) => isNews(entry, findEntry(directory, entry.signer))));
  return { roster: isNewRoster ? roster : undefined, entries: entries.filter((_, index) => verdicts[index]) };
}

/** Adds verified statements. Strangers who arrived first make room, but never a member. */
export function mergeStatements(directory: Directory, news: Statements): Directory {
  const roster = news.roster && isNewer(news.roster, directory.roster) ? news.roster : directory.roster;

  const newest = new Map<string, Entry>();
  for (const entry of [...directory.entries, ...news.entries]) {
    const key = entry.signer.toLowerCase();
    if (isNewer(entry, newest.get(key))) newest.set(key, entry);
  }

  const merged = { ...directory, roster, entries: [...newest.values()] };
  return { ...merged, entries: [...listMembers(merged), ...listStrangers(merged).slice(-MAX_STRANGERS)] };
}

/** Adds the statements that are new and correctly signed. */
export async function addVerified(directory: Directory, statements: Statements): Promise<Directory> {
  return mergeStatements(directory, await selectNews(directory, statements));
}

function isNewer(statement: Signed, known: Signed | undefined): boolean {
  return statement.sequence > (known?.sequence ?? 0);
}

/** An account's entry, if it has one. */
export function findEntry({ entries }: Statements, account: Address): Entry | undefined {
  return entries.find(({ signer }) => isAddressEqual(signer, account));
}

/** The admitted accounts. In a market that isn't listed, the launcher is always one. */
export function listAdmitted({ deployment, listing, roster }: Directory): readonly Address[] {
  if (listing?.isUnconfirmed) return [deployment.launcher];
  return listing?.members.slice(0, 1 + MAX_MEMBERS) ?? [deployment.launcher, ...(roster?.members ?? [])];
}

/** The entries of the admitted accounts, in the roster's order. */
export function listMembers(directory: Directory): readonly Entry[] {
  return [...new Set(listAdmitted(directory).flatMap((account) => findEntry(directory, account) ?? []))];
}

/** The entries of accounts that haven't been admitted. */
export function listStrangers(directory: Directory): readonly Entry[] {
  const members = listMembers(directory);
  return directory.entries.filter((entry) => !members.includes(entry));
}

/** Lists the members' URLs of one kind, as far as a user of these relays may be sent there. */
export function listUrls(
  directory: Directory,
  kind: "server" | "dataProviderUrl",
  relays: readonly string[],
): readonly string[] {
  return keepReachable(listAnnounced(directory, kind), relays);
}

/** Applies a change of the members' servers to a list of relays. */
export function followServers(relays: readonly string[], before: Directory, after: Directory): readonly string[] {
  return replaceServers(relays, listAnnounced(before, "server"), listAnnounced(after, "server"));
}

function listAnnounced(directory: Directory, kind: "server" | "dataProviderUrl"): readonly string[] {
  if (kind === "server" && directory.listing !== undefined) return directory.listing.servers;
  return [...new Set(listMembers(directory).flatMap((entry) => entry[kind] ?? []))];
}

/** The market's founders and members. `sequence` tells one roster from another. */
export function getRoster({
  listing,
  roster,
}: Directory): Pick<Roster, "founders" | "members" | "sequence"> | undefined {
  if (listing === undefined) return roster;

  const { founders, members, rosterId } = listing;
  return { founders, members, sequence: Number(rosterId.slice(0, 14)) };
}

/** The market's current contracts, tokens and keys. */
export function getNetworkFile({ listing, deployment }: Directory): NetworkFile {
  return parseNetworkFile((listing ?? deployment).network);
}
