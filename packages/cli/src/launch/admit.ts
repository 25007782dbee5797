import { type Address, FatalError } from "@quorate/core";
import type { FoundingProvider } from "@quorate/sdk";
import {
  type Directory,
  type Entry,
  findEntry,
  listStrangers,
  MAX_MEMBERS,
  type Roster,
  signStatement,
} from "@quorate/sdk/internal/directory";
import { getAddress, isAddressEqual } from "viem";
import { adoptFounders } from "../directory/founders.ts";
import { readDirectory, readMembership, updateMembership } from "../directory/store.ts";
import { addStatements, syncDirectory } from "../directory/sync.ts";
import type { Context } from "../framework/context.ts";
import { parseAddress } from "../input/units.ts";
import { confirm } from "../job/request/panel.ts";
import { describeFounders, parseFounders } from "../network/founders.ts";
import { canAsk } from "../network/plan.ts";
import { fundMembers } from "./fund-members.ts";
import { requireLauncher } from "./launch.ts";
import { hasTestMoney } from "./test-money.ts";

export type AdmitOptions = { readonly remove?: readonly string[]; readonly yes?: boolean };

export type Candidate = Pick<Entry, "signer" | "name" | "roles" | "server" | "dataProviderUrl"> & {
  /** Whether the launcher typed the name. */
  readonly isNamed?: boolean;
};

type Lists = Pick<Roster, "founders" | "members">;

/** `quorate network admit`: signs and publishes the founders' list. On a testnet, it also gives the members gas. */
export async function admit(context: Context, named: readonly string[], options: AdmitOptions): Promise<void> {
  const { output } = context;
  readDirectory(context);
  requireLauncher(context);
  await syncDirectory(context);

  const directory = readDirectory(context);
  const removed = (options.remove ?? []).map((text) => parseAddress(text, "--remove"));
  const isExplicit = named.length + removed.length > 0;
  const { removed: former = [] } = readMembership(context);
  const candidates = isExplicit
    ? named.map((text) => parseCandidate(directory, text, options))
    : listCandidates(directory, former);
  for (const candidate of candidates) output.step(describeCandidate(candidate));
  for (const account of removed) output.step(`${account}  is removed`);

  const lists = changeLists(directory.roster ?? { founders: [], members: [] }, candidates, removed);
  if (candidates.length + removed.length > 0) {
    await confirmLists(context, isExplicit, options);
    const roster = await signStatement(directory.deployment, await context.messageSigner(), lists, directory.roster);
    await addStatements(context, { roster, entries: [] });
    adoptFounders(context, lists.founders);
    updateMembership(context, { removed: [...former, ...removed].filter((each) => !lists.members.includes(each)) });
  } else {
    output.step("nobody new has joined");
  }

  if ((await syncDirectory(context)) === 0)
    output.warn("No server has the list yet. Start yours, and run this command again.");
  const isFunded = hasTestMoney(context.network().network.chainId);
  const { unfunded, advice } = isFunded ? await fundMembers(context, lists) : { unfunded: [], advice: [] };

  output.result({ ...lists, unfunded }, [
    ...describeFounders({ foundingProviders: lists.founders }),
    `Admitted members: ${lists.members.length}. Each confirms the founders when joining, or in quorate network check.`,
    ...advice,
  ]);
}

/** Strangers, and members who have become providers. Whoever was removed has to be named. */
function listCandidates(directory: Directory, removed: readonly Address[]): readonly Candidate[] {
  const strangers = listStrangers(directory);
  const isFounder = (account: Address): boolean =>
    directory.roster?.founders.some(({ provider }) => isAddressEqual(provider, account)) === true;
  const wanted = directory.entries.filter(({ signer }) => !removed.includes(getAddress(signer)));
  return wanted.filter(
    (entry) => strangers.includes(entry) || (entry.roles.includes("provider") && !isFounder(entry.signer)),
  );
}

function parseCandidate(directory: Directory, text: string, { yes }: AdmitOptions): Candidate {
  if (text.includes("=")) {
    const [{ provider, name }] = parseFounders([text]) as [FoundingProvider];
    return { ...findEntry(directory, provider), signer: provider, name, roles: ["provider"], isNamed: true };
  }

  const signer = parseAddress(text, "The member");
  const entry = findEntry(directory, signer) ?? { signer, roles: [] };
  // An account can change its own role at any time, and nobody would see it.
  if (yes === true && entry.roles.some((role) => role === "provider"))
    throw new FatalError(
      "USAGE_CONFIRM",
      `${signer} is a provider, so it would be a founder. With --yes, name it as "NAME=${signer}".`,
    );
  return entry;
}

/** Anyone can choose any name, so it comes last, where it can't pass for another column. */
function describeCandidate({ signer, roles, server, dataProviderUrl, name = "" }: Candidate): string {
  const titles = roles.map((role) => (role === "provider" ? "founding provider" : role.replace("-", " ")));
  const facts = [...titles, dataProviderUrl, server && `server ${server}`].filter(Boolean);
  return `${signer}  ${facts.join(", ") || "hasn't joined, so no founder"}  ${name}`.trimEnd();
}

/**
 * Applies a change to the roster.
 *
 * @throws FatalError `USAGE_NETWORK`
 */
export function changeLists(before: Lists, candidates: readonly Candidate[], removed: readonly Address[]): Lists {
  const members = new Set(before.members.map((member) => getAddress(member)));
  const founders = new Map(before.founders.map(({ provider, name }) => [getAddress(provider), name]));
  const refuse = (message: string): FatalError => new FatalError("USAGE_NETWORK", `${message} Nothing was changed.`);

  for (const account of removed) {
    if (!members.delete(account)) throw refuse(`${account} hasn't been admitted.`);
    founders.delete(account);
  }

  for (const { signer: claimed, roles, name, isNamed } of candidates) {
    const signer = getAddress(claimed);
    members.add(signer);
    if (!roles.includes("provider") || (founders.has(signer) && !isNamed)) continue;

    const isTaken = [...founders.values()].some((other) => other.toLowerCase() === name?.toLowerCase());
    if (name === undefined || (isTaken && !isNamed))
      throw refuse(`${signer} has no name of its own, and may be an impostor. Name whom you admit, as "NAME=ADDRESS".`);
    founders.set(signer, name);
  }

  if (members.size > MAX_MEMBERS)
    throw refuse(`The list holds ${MAX_MEMBERS} members. Others can take part without it.`);
  return { founders: [...founders].map(([provider, name]) => ({ provider, name })), members: [...members] };
}

/** Anyone can join, so a script has to say whom it means. */
async function confirmLists(context: Context, isExplicit: boolean, { yes }: AdmitOptions): Promise<void> {
  if (isExplicit && yes === true) return;
  if (!canAsk(context))
    throw new FatalError(
      "USAGE_CONFIRM",
      `Anyone can join, so name whom you admit: ${context.next("network admit NAME=PROVIDER… OTHER… --yes")}`,
    );

  const gas = hasTestMoney(context.network().network.chainId) ? ", and send test gas to those who have none" : "";
  const refusal = `Nothing was changed. To admit only some: ${context.next("network admit ADDRESS…")}`;
  await confirm(context, `Check these addresses with their owners. Sign the list${gas}?`, refusal, {});
}
