import { type Address, FatalError, nameKey } from "@quorate/core/internal";
import type { FoundingProvider } from "@quorate/sdk/internal";
import {
  type Directory,
  type Entry,
  findEntry,
  getRoster,
  listStrangers,
  MAX_MEMBERS,
  type Roster,
} from "@quorate/sdk/internal/directory";
import { getAddress, isAddressEqual } from "viem";
import { adoptFounders } from "../directory/founders.ts";
import { readDirectory, readMembership, updateMembership } from "../directory/store.ts";
import { syncDirectory, syncEntries } from "../directory/sync.ts";
import type { Context } from "../framework/context.ts";
import { parseAddress } from "../input/units.ts";
import { confirm } from "../job/request/panel.ts";
import { describeFounders, parseFounders } from "../network/founders.ts";
import { canAsk } from "../network/plan.ts";
import { requireLauncher } from "./adopt.ts";
import { castVote, requireVoter, type Tally } from "./ballot.ts";
import { type Base, readBase } from "./base.ts";
import { describeVoterChanges } from "./describe-voters.ts";
import { fundMembers } from "./fund-members.ts";
import { signRoster } from "./sign-roster.ts";
import { hasTestMoney } from "./test-money.ts";

export type AdmitOptions = { readonly remove?: readonly string[]; readonly yes?: boolean };

export type Candidate = Pick<Entry, "signer" | "name" | "roles" | "server" | "dataProviderUrl"> & {
  /** Whether the voter typed the name. */
  readonly isNamed?: boolean;
};

type Lists = Pick<Roster, "founders" | "members">;

/** `quorate network admit`: votes to change the founders and members. On a testnet, it also gives the members gas. */
export async function admit(context: Context, named: readonly string[], options: AdmitOptions): Promise<void> {
  readDirectory(context);
  await syncDirectory(context);

  const base = readDirectory(context).listing && (await readBase(context));
  if (base === undefined) requireLauncher(context);
  else requireVoter(context, base.listing);

  const { lists, isChanged } = await chooseLists(context, base, named, options);
  const tally =
    base === undefined
      ? await decideAlone(context, isChanged ? lists : undefined)
      : await castVote(context, base, isChanged ? { ...base.roster, ...lists } : base.roster);
  if (tally === undefined) return;

  const isFunded = hasTestMoney(context.network().network.chainId);
  const { unfunded, advice } = isFunded ? await fundMembers(context, lists) : { unfunded: [], advice: [] };

  const { lines, ...outcome } = tally;
  const adopted = [
    ...describeFounders({ foundingProviders: lists.founders }),
    `Admitted members: ${lists.members.length}. Each confirms the founders when joining, or in quorate network check.`,
  ];
  context.output.result({ ...lists, ...outcome, unfunded }, [...(tally.isAdopted ? adopted : []), ...lines, ...advice]);
}

/** Shows the change, and has it confirmed. */
async function chooseLists(
  context: Context,
  base: Base | undefined,
  named: readonly string[],
  options: AdmitOptions,
): Promise<{ readonly lists: Lists; readonly isChanged: boolean }> {
  const { output } = context;
  const directory = { ...readDirectory(context), listing: base?.listing };
  const removed = (options.remove ?? []).map((text) => parseAddress(text, "--remove"));
  const isExplicit = named.length + removed.length > 0;
  const { removed: former = [] } = readMembership(context);
  const candidates = isExplicit
    ? named.map((text) => parseCandidate(directory, text, options))
    : listCandidates(directory, former);
  for (const candidate of candidates) output.step(describeCandidate(candidate));
  for (const account of removed) output.step(`${account}  is removed`);

  // Founders who name the same accounts vote for the same list, in whatever order they type them.
  const voters = directory.listing?.voters.length ?? 0;
  const ordered = voters > 1 ? candidates.toSorted((a, b) => Number(BigInt(a.signer) - BigInt(b.signer))) : candidates;
  const lists = changeLists(getRoster(directory) ?? { founders: [], members: [] }, ordered, removed);
  if (candidates.length + removed.length === 0) {
    output.step("nobody new has joined as a provider, or asked for gas. Name anyone else by address");
    return { lists, isChanged: false };
  }

  const organizations = new Set(lists.founders.map(({ name }) => name)).size;
  if (voters > 1 && organizations === 0)
    throw new FatalError("USAGE_NETWORK", "A market needs a founder, or nobody could vote. Nothing was changed.");
  for (const change of base ? describeVoterChanges(base, lists.founders) : []) output.step(`this ${change}`);
  if (voters === 1 && organizations >= 3)
    output.warn("From now on, only a majority of these founders can change the list, even to correct an address.");

  await confirmLists(context, isExplicit, options);
  updateMembership(context, { removed: [...former, ...removed].filter((each) => !lists.members.includes(each)) });
  return { lists, isChanged: true };
}

/** For a market that isn't listed on its chain. */
async function decideAlone(context: Context, lists: Lists | undefined): Promise<Omit<Tally, "proposal">> {
  if (lists !== undefined) {
    await signRoster(context, lists);
    adoptFounders(context, lists.founders);
  }

  if ((await syncEntries(context)) === 0)
    context.output.warn("No server has the list yet. Start yours, and run this command again.");
  const advice = `The market depends on your key. To hand it over to its founders: ${context.next("network adopt")}`;
  return { isAdopted: true, lines: [advice] };
}

/** Strangers, and members who have become providers. Whoever was removed has to be named. */
function listCandidates(directory: Directory, removed: readonly Address[]): readonly Candidate[] {
  const strangers = listStrangers(directory);
  const isFounder = (account: Address): boolean =>
    getRoster(directory)?.founders.some(({ provider }) => isAddressEqual(provider, account)) === true;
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
    if (!members.has(account) && !founders.has(account)) throw refuse(`${account} hasn't been admitted.`);
    members.delete(account);
    founders.delete(account);
  }

  for (const { signer: claimed, roles, name, isNamed } of candidates) {
    const signer = getAddress(claimed);
    members.add(signer);
    if (!roles.includes("provider") || (founders.has(signer) && !isNamed)) continue;

    // The contract gives each spelling a vote, so an organization keeps one.
    const [, taken] =
      [...founders].find(([account, other]) => account !== signer && nameKey(other) === nameKey(name ?? "")) ?? [];
    if (name === undefined || (taken !== undefined && !isNamed))
      throw refuse(`${signer} has no name of its own, and may be an impostor. Name whom you admit, as "NAME=ADDRESS".`);
    founders.set(signer, taken ?? name);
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
  await confirm(context, `Check these addresses with their owners. Approve the list${gas}?`, refusal, {});
}
