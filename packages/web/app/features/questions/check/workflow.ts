// The SDK's checks, on this browser's stores. Loaded on demand, so that the pages stay small.
import { isQuorateError } from "@quorate/core";
import type { Statement } from "@quorate/proofs/internal";
import {
  eraseCheck,
  receiveConsent,
  type StartCheckParameters,
  startCheck,
  toCheckKey,
} from "@quorate/sdk/internal/checks";
import type { QueryClient } from "@quorate/sdk/queries";
import type { RelayClient } from "@quorate/wire";
import { readSetting, writeSetting } from "../../../data/settings.ts";
import { writeValues } from "../../../data/values.ts";
import { spending } from "../../../market/index.ts";
import type { AskDraft } from "../ask-draft.ts";
import { consentSetting } from "../consent-file.ts";
import { checkSetting, describeCheck, type OpenCheck, type OwnCheck } from "./stored.ts";

/** What checks need from the session. */
export type CheckSession = { readonly client: QueryClient; readonly relays: RelayClient; readonly networkKey: string };

/** How the person has replied. */
export type ReplyStatus = "pending" | "agreed" | "declined" | "expired";

type Terms = Omit<StartCheckParameters, "identityDocument"> & { readonly statement: Statement };

/** Starts a check about the person in a form, and returns its ID. */
export async function start(session: CheckSession, form: AskDraft, terms: Terms): Promise<string> {
  const { name, birthDate, documentNumber } = form;
  const identityDocument = { name, birthDate, documentNumber };
  const started = await startCheck(toCheckClient(session, form), { ...terms, identityDocument });

  const check: OpenCheck = { version: 1, started, statement: terms.statement, form, createdAt: Date.now() };
  await writeSetting(checkSetting(session.networkKey, started.id), check);
  return started.id;
}

/** Looks or waits for the person's reply. A consent turns the check into a question that's ready to pay for. */
export async function receive(
  session: CheckSession,
  { started: { id }, form }: OpenCheck,
  options: { readonly wait: boolean; readonly signal: AbortSignal },
): Promise<ReplyStatus> {
  const client = toCheckClient(session, form);
  const reply = await receiveConsent(client, id, options);
  if (reply === "pending" || reply === "declined") return reply;
  if (typeof reply === "string") return "expired";

  await writeValues("settings", {
    [consentSetting(reply.query)]: reply,
    [checkSetting(session.networkKey, id)]: { version: 1, queryId: reply.query } satisfies OwnCheck,
    [recordSetting(toCheckKey(client, id))]: undefined,
  });
  return "agreed";
}

/** Ends a check's link, and deletes the check. */
export async function erase(session: CheckSession, { started: { id }, form }: OpenCheck): Promise<void> {
  await eraseCheck(toCheckClient(session, form), id).catch((error: unknown) => {
    // An earlier attempt was interrupted after this step.
    if (!isQuorateError(error, "CHECK_UNKNOWN")) throw error;
  });
  await writeSetting(checkSetting(session.networkKey, id), undefined);
}

function toCheckClient({ client, relays }: CheckSession, form: AskDraft): Parameters<typeof eraseCheck>[0] {
  const { queryStore } = client;
  // The SDK labels a check's query with the check's ID, and keeps no name. The page needs a title and a name.
  const { about, title } = describeCheck(form);

  return {
    ...client,
    // A refresh replaces it.
    get network() {
      return client.network;
    },
    ownApp: new URL(".", document.baseURI).href,
    relays,
    sending: (send, key) => spending(key, send),
    queryStore: { ...queryStore, put: (record) => queryStore.put({ ...record, about, label: title }) },
    checkStore: {
      get: (key) => readSetting<string>(recordSetting(key)),
      put: (key, text) => writeSetting(recordSetting(key), text),
      delete: (key) => writeSetting(recordSetting(key), undefined),
    },
  };
}

function recordSetting(key: string): string {
  return `checks/${key}`;
}
