import { Flag } from "@quorate/core/internal";
import { getBondFate, getJobEscrow } from "@quorate/sdk/internal/jobs";
import { type Address, type Hex, isAddressEqual, toHex } from "viem";
import type { MarketJob, MarketModel, MarketQuestion, Movement, Position } from "./model.ts";

/**
 * Why a balance changed. The entry that sets money aside says what became of it: `escrow` turns into `payment` when its
 * job or question ends, and `bondLocked` into `bondPosted`, `bondHeld` or `bondLost`.
 */
export type EntryKind =
  | Exclude<Movement["kind"], "quarantined">
  | "escrow"
  | "payment"
  | "refund"
  | "earning"
  | "fee"
  | "bondLocked"
  | "bondPosted"
  | "bondHeld"
  | "bondLost"
  | "bondReturned";

/** One change of an account's available balance in the job market or the query market. */
export type Entry = Position & {
  readonly kind: EntryKind;
  readonly account: Address;
  /** Base units, negative when money leaves. */
  readonly amount: bigint;
  /** A question's `id` is its query, as in its page's address. */
  readonly subject?: { readonly kind: "job" | "question"; readonly id: Hex } | undefined;
};

/**
 * Every change of some accounts' available balances in one token, in the chain's order. It mirrors each call that the
 * markets make into `Books.sol`, so over the whole history the amounts add up to the balances on chain.
 */
export function getLedger(
  { jobs, questions, movements }: Pick<MarketModel, "jobs" | "questions" | "movements">,
  accounts: readonly Address[],
  token: Address,
): readonly Entry[] {
  const own = new Set(accounts.map((account) => account.toLowerCase()));
  const isOwn = ({ account }: Entry): boolean => own.has(account.toLowerCase());

  const work = [
    ...[...jobs.values()].flatMap((job) => (isAddressEqual(job.facts.terms.token, token) ? listJobEntries(job) : [])),
    ...[...questions.values()].flatMap((each) =>
      isAddressEqual(each.quote.token, token) ? listQuestionEntries(each) : [],
    ),
  ].filter((entry) => isOwn(entry) && entry.amount !== 0n);

  const transfers = movements.flatMap(({ kind, token: moved, ...movement }): Entry[] => {
    // A quarantined bond left the balance when its job opened, so neither holding nor burning it changes the balance.
    if (kind === "quarantined" || !isAddressEqual(moved, token)) return [];
    const signed = kind === "withdrawn" ? -movement.amount : movement.amount;
    const amount = kind === "burnt" ? 0n : signed;
    return [{ ...movement, kind, amount }];
  });

  const entries = [...work, ...transfers.filter(isOwn)].sort((a, b) => a.block - b.block || a.logIndex - b.logIndex);
  return entries.map((entry, index) => {
    const next = entries[index + 1];
    const paysForNext = entry.kind === "deposited" && next?.transaction === entry.transaction && next.amount < 0n;
    return paysForNext ? { ...entry, subject: next.subject } : entry;
  });
}

/** The sum of the entries' amounts, or of those of some kinds. */
export function sumEntries(entries: readonly Entry[], ...kinds: readonly EntryKind[]): bigint {
  return entries.reduce(
    (sum, { kind, amount }) => (kinds.length === 0 || kinds.includes(kind) ? sum + amount : sum),
    0n,
  );
}

const bondKinds = { returned: "bondPosted", quarantined: "bondHeld", burnt: "bondLost" } as const;

function listJobEntries({ facts, events }: MarketJob): Entry[] {
  const { terms, settled, request, openings } = facts;
  const subject = { kind: "job", id: facts.jobId } as const;
  const entry = (when: Position | undefined, kind: EntryKind, account: Address, amount: bigint) =>
    when === undefined ? [] : [{ ...when, kind, account, amount, subject }];

  const [opened] = events;
  const ended = events.find(({ event }) => event.eventName === "JobSettled");
  const escrow = getJobEscrow(facts);

  const forProviders = terms.places.flatMap(({ provider }, place) => {
    const result = settled?.results[place];
    // Declining frees the bond at once, unless the provider could still have signed a set of votes.
    const declined =
      (terms.flags & Flag.SetVotes) === 0
        ? events.find(({ event }) => event.eventName === "SeatDeclined" && event.args.place === place)
        : undefined;
    const fate = declined ? "returned" : result && getBondFate(result.verdict, openings.length > 0);
    return [
      ...entry(opened, fate === undefined ? "bondLocked" : bondKinds[fate], provider, -terms.bond),
      ...entry(declined ?? ended, "bondReturned", provider, fate === "returned" ? terms.bond : 0n),
      ...entry(ended, "earning", provider, result?.paid ?? 0n),
    ];
  });

  if (settled === undefined) return [...entry(opened, "escrow", request.requester, -escrow), ...forProviders];
  return [
    ...entry(opened, "payment", request.requester, -escrow),
    ...forProviders,
    ...entry(ended, "fee", settled.carrier, terms.carrierFee),
    ...entry(ended, "refund", request.requester, settled.refunded),
  ];
}

function listQuestionEntries({ asker, provider, quote: { query, price, bond }, asked, end }: MarketQuestion): Entry[] {
  const subject = { kind: "question", id: toHex(query, { size: 32 }) } as const;
  const entry = (when: Position, kind: EntryKind, account: Address, amount: bigint): Entry => ({
    ...when,
    kind,
    account,
    amount,
    subject,
  });
  if (end === undefined) return [entry(asked, "escrow", asker, -price), entry(asked, "bondLocked", provider, -bond)];
  return end.kind === "expired"
    ? [
        entry(asked, "payment", asker, -price),
        entry(asked, "bondLost", provider, -bond),
        entry(end, "refund", asker, price),
      ]
    : [
        entry(asked, "payment", asker, -price),
        entry(asked, "bondPosted", provider, -bond),
        entry(end, "bondReturned", provider, bond),
        entry(end, "earning", provider, price),
      ];
}
