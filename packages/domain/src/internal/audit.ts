import { createConsentLog, type LoggedConsent } from "./storage/consent-log.ts";
import { type AuditEntry, type AuditRow, createQuestions } from "./storage/questions.ts";
import type { State } from "./storage/state.ts";
import { createSubjects } from "./storage/subjects.ts";
import { createViewLog, type LoggedView } from "./storage/view-log.ts";

/** A filter for the audit log. */
export type AuditCommand = {
  readonly reference?: string | undefined;
  /** In Unix seconds. */
  readonly since: number;
  readonly limit: number;
  readonly withUnused?: boolean | undefined;
  readonly withViews?: boolean | undefined;
};

/** An entry of the audit log with the subject's reference. */
export type AuditLogEntry = Omit<AuditEntry, "subjectId"> & {
  readonly reference: string;
  /** Absent if none was logged, and once the person is erased. */
  readonly consent?: LoggedConsent | undefined;
};

/** A consent that no asker has used. Its `quotedAt` is the time of the consent. */
export type UnusedConsent = Omit<AuditLogEntry, "outcome"> & { readonly outcome: "consented" };

/** A record's value was shown on the consent page, or sent to a person with their own key. */
export type RecordView = LoggedView & { readonly reference: string; readonly outcome: "viewed" };

type Entry = AuditLogEntry | UnusedConsent | RecordView;
type Kind = "consents" | "queries" | "views";

/** Asks for the entries of one kind, newest first. */
export type AuditPageCommand = AuditCommand & { readonly kind: Kind; readonly beforeId?: number | undefined };

/** A page that is shorter than its limit is the last. */
export type AuditPage = readonly AuditRow<Entry>[];

/** A running agent answers queries between pages. */
const ENTRIES_PER_PAGE = 1_000;

/** Reads the audit log page by page, newest first. */
export async function collectAuditEntries(
  command: AuditCommand,
  readPage: (command: AuditPageCommand) => AuditPage | Promise<AuditPage>,
): Promise<readonly Entry[]> {
  const entries: Entry[] = [];
  for (const kind of listKinds(command)) {
    let beforeId: number | undefined;
    for (let left = command.limit; left > 0; left -= ENTRIES_PER_PAGE) {
      const page = await readPage({ ...command, kind, beforeId, limit: Math.min(left, ENTRIES_PER_PAGE) });
      entries.push(...page.map(({ entry }) => entry));
      if (page.length < ENTRIES_PER_PAGE) break;
      beforeId = page.at(-1)?.id;
    }
  }
  return mergeEntries(entries, command.limit);
}

/** Reads one page of an open state's audit log. */
export function readAuditPage(state: State, { kind, reference, since, beforeId, limit }: AuditPageCommand): AuditPage {
  const subjects = createSubjects(state);
  const subject = reference === undefined ? undefined : subjects.byReference(reference);
  if (reference !== undefined && subject === undefined) return [];

  const filter = { subjectId: subject?.id, since, beforeId, limit };
  const consents = createConsentLog(state);
  const toReference = (subjectId: number): string => subjects.byId(subjectId).reference;

  switch (kind) {
    case "queries":
      return createQuestions(state)
        .audit(filter)
        .map(({ id, entry: { subjectId, ...entry } }) => {
          const consent = consents.find(entry.consentHash);
          return { id, entry: { reference: toReference(subjectId), ...entry, ...(consent && { consent }) } };
        });
    case "consents":
      return consents.listUnused(filter).map(({ id, entry: { subjectId, ...entry } }) => ({
        id,
        entry: { reference: toReference(subjectId), ...entry, outcome: "consented", quotedAt: entry.consent.at },
      }));
    case "views":
      return createViewLog(state)
        .list(filter)
        .map(({ id, entry: { subjectId, ...entry } }) => ({
          id,
          entry: { reference: toReference(subjectId), ...entry, outcome: "viewed" },
        }));
  }
}

/** Consents come before queries, so that one that's used in between is read twice rather than missed. */
function listKinds({ withUnused, withViews }: AuditCommand): readonly Kind[] {
  const kinds: Kind[] = withUnused ? ["consents", "queries"] : ["queries"];
  return withViews ? [...kinds, "views"] : kinds;
}

function mergeEntries(entries: readonly Entry[], limit: number): readonly Entry[] {
  const views = entries.filter((entry) => entry.outcome === "viewed");
  const queries = entries.filter((entry) => entry.outcome !== "viewed" && entry.outcome !== "consented");
  const used = new Set(queries.map(({ consentHash }) => consentHash));
  const unused = entries.filter((entry) => entry.outcome === "consented" && !used.has(entry.consentHash));

  const getTime = (entry: Entry): number => (entry.outcome === "viewed" ? entry.viewedAt : entry.quotedAt);
  return [...queries, ...unused, ...views].sort((a, b) => getTime(b) - getTime(a)).slice(0, limit);
}
