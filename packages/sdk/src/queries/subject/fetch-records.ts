import { unixSeconds } from "@quorate/core/internal";
import {
  describeIdentityChanges,
  type IdentityDocument,
  leafOf,
  NOBODY,
  pathRoot,
  personOf,
  recordChanges,
  subjectIdOf,
} from "@quorate/proofs/internal";
import type { SubjectReply } from "@quorate/wire/internal";
import { readRoot } from "../../chain/actions/read-root.ts";
import type { SubjectState } from "../storage/subject-store.ts";
import {
  type FetchedRecord,
  findSeenRecord,
  fromSeenRecord,
  type OwnRecordView,
  requirePerson,
  resolveRecord,
  toEarlierConsent,
  toSeenRecord,
} from "./own-records.ts";
import { type SubjectContext, unexpected, unknownKey, withPerson } from "./subject-context.ts";

/** A change that the provider made to the identity document since the subject enrolled or last accepted one. */
type IdentityChange = {
  readonly person: bigint;
  readonly document: IdentityDocument | undefined;
  readonly changes: readonly string[];
};

type FetchedRecords = {
  readonly state: SubjectState;
  /** The root that the records' Merkle proofs lead to. */
  readonly root: bigint;
  readonly records: readonly FetchedRecord[];
  readonly identityChange: IdentityChange | undefined;
};

/** Fetches the subject's records from the provider. */
export async function fetchRecords({ channel, loadState }: SubjectContext): Promise<FetchedRecords> {
  const { dataset, definition } = await channel.dataset();
  const reply = await channel.send("records").catch(unknownKey);
  if (reply.kind !== "records") throw unexpected(reply);

  const state = await loadState();
  return {
    state,
    identityChange: findIdentityChange(reply, requirePerson(state, dataset), state.papers?.[dataset]),
    root: reply.root ?? 0n,
    records: reply.records.map((shown) => ({ shown, record: resolveRecord(shown, definition) })),
  };
}

/** See `SubjectClient.records`. */
export async function listRecords(context: SubjectContext): Promise<readonly OwnRecordView[]> {
  const { dataset } = await context.channel.dataset();
  const { views } = await viewRecords(context);

  await context.changeState((state) => {
    const fresh = views.filter(
      (view) => view.state !== "foreign" && findSeenRecord(state, dataset, view.record) === undefined,
    );
    return { ...state, seen: [...state.seen, ...fresh.map((view) => toSeenRecord(dataset, view.record))] };
  });
  return views;
}

/** See `SubjectClient.accept`. */
export async function acceptChange(context: SubjectContext, leaf: bigint): Promise<boolean> {
  const { dataset } = await context.channel.dataset();
  const { views, identityChange } = await viewRecords(context);
  const changed = views.find((view) => view.leaf === leaf && view.state === "changed");
  if (changed === undefined) return false;

  const accepted = { ...toSeenRecord(dataset, changed.record), acceptedAt: context.clock.now() };
  await context.changeState((state) => {
    const next = { ...state, seen: [...state.seen, accepted] };
    if (identityChange === undefined) return next;
    return withPerson(next, dataset, identityChange.person, identityChange.document);
  });
  return true;
}

/** Checks each record against the subject's key, the published root, and what the subject saw before. */
async function viewRecords(context: SubjectContext): Promise<{
  readonly views: readonly OwnRecordView[];
  readonly identityChange: IdentityChange | undefined;
}> {
  const { client, channel, subject, clock } = context;
  const { dataset, definition } = await channel.dataset();
  const { state, root, records, identityChange } = await fetchRecords(context);

  const person = identityChange?.person ?? requirePerson(state, dataset);
  const isPublished = root !== 0n && (await readRoot(client, { dataset, root })).publishedAt > 0;
  const owner = { subjectId: subjectIdOf(subject.publicKey, person), nk: subject.nk };
  const earlier = state.consents
    .filter((given) => given.dataset === dataset)
    .map((given) => toEarlierConsent(given, state, definition));

  const views = records.map(({ shown, record }): OwnRecordView => {
    const leaf = leafOf(record, owner);
    const inTree = shown.path !== undefined && pathRoot(leaf, shown.path) === root && isPublished;

    const seen = findSeenRecord(state, dataset, record);
    const before = seen === undefined ? undefined : fromSeenRecord(seen, definition);
    const changes = [
      ...(identityChange?.changes ?? []),
      ...(before === undefined ? [] : recordChanges(before, record, earlier, unixSeconds(clock))),
    ];

    const view = { name: shown.name, record, used: shown.used, leaf, ...(inTree ? { root } : {}) };
    if (leaf !== shown.leaf) return { ...view, state: "foreign" };
    if (changes.length > 0) return { ...view, state: "changed", changes };
    return { ...view, state: inTree ? "published" : "unpublished" };
  });
  return { views, identityChange };
}

function findIdentityChange(
  { person, papers: onFile }: Extract<SubjectReply, { readonly kind: "records" }>,
  own: bigint,
  before: IdentityDocument | undefined,
): IdentityChange | undefined {
  if (person === undefined || person === own) return undefined;
  // Without the document behind the identity hash, the records can't be attributed, so they show as foreign.
  if (person !== NOBODY && (onFile === undefined || personOf(onFile) !== person)) return undefined;

  const document = person === NOBODY ? undefined : onFile;
  return { person, document, changes: describeIdentityChanges(before, document, person) };
}
