import { describeStatement, type IdentityDocument, parseStatement } from "@quorate/proofs/internal";
import { linkTo } from "@quorate/receipt-check/internal/links";
import type { JsonObject } from "@quorate/wire/internal";
import { type Hex, sha256, stringToBytes } from "viem";
import * as z from "zod";
import { countSchema, hexSchema, jsonObjectSchema } from "../../common/schemas.ts";
import { decodeWith, getDraftSchema, type QueryDraft } from "../storage/record.ts";
import { type EndedCheck, getEndedSchema } from "./ended-record.ts";
import { toLinkSecret } from "./invitation.ts";
import type { CheckClient, StartedCheck } from "./types.ts";

/** How the wait for the person ended. It's set once. After a consent, the query's own record has the progress. */
export type CheckOutcome = "declined" | { readonly queryId: Hex; readonly consent: string };

/** Everything that is needed to resume a check. It's secret. */
export type CheckRecord = {
  readonly version: 1;
  readonly id: string;
  readonly parametersHash: Hex;
  /** The data provider's consent page if `isHosted`, and otherwise a web app. */
  readonly app: string;
  readonly isHosted?: true | undefined;
  readonly deadline: number;
  readonly papers: IdentityDocument;
  readonly draft: QueryDraft;
  /** As published. */
  readonly invitation: JsonObject;
  /** Decrypts the person's reply. */
  readonly privateKey: Hex;
  readonly outcome?: CheckOutcome | undefined;
};

export type StoredCheck = CheckRecord | EndedCheck;

function getSchema(): z.ZodType<CheckRecord, unknown> {
  const consented = z.strictObject({ queryId: hexSchema(32), consent: z.string() });
  return z.strictObject({
    version: z.literal(1),
    id: z.string(),
    parametersHash: hexSchema(32),
    app: z.string(),
    isHosted: z.literal(true).optional(),
    deadline: countSchema,
    papers: z.object({ name: z.string(), birthDate: z.string(), documentNumber: z.string() }),
    draft: getDraftSchema(),
    invitation: jsonObjectSchema,
    privateKey: hexSchema(32),
    outcome: z.union([z.literal("declined"), consented]).optional(),
  });
}

/** A check's key in the store, and of its lock. One store may serve several markets. */
export function toCheckKey({ network }: CheckClient, id: string): Hex {
  return sha256(stringToBytes(`check/${network.chainId}/${network.queryMarket?.toLowerCase()}/${id}`));
}

/**
 * Loads a check, or returns undefined if the ID is new.
 *
 * @throws FatalError `KEY_STORE_DAMAGED`
 */
export function loadCheck(client: CheckClient, id: string): Promise<StoredCheck | undefined> {
  return loadByKey(client, toCheckKey(client, id));
}

/** Like {@link loadCheck}. Undefined for another market's check too. */
export async function loadByKey(client: CheckClient, key: Hex): Promise<StoredCheck | undefined> {
  const text = await client.checkStore.get(key);
  if (text === undefined) return undefined;

  const record = decodeWith(getStoredSchema(), text, "check");
  return toCheckKey(client, record.id) === key ? record : undefined;
}

let storedSchema: z.ZodType<StoredCheck, unknown> | undefined;

function getStoredSchema(): z.ZodType<StoredCheck, unknown> {
  storedSchema ??= z.union([getSchema(), getEndedSchema()]);
  return storedSchema;
}

/** Undefined without a consent. */
export function getQueryId(record: StoredCheck): Hex | undefined {
  if ("ending" in record) return record.queryId;
  return record.outcome === "declined" ? undefined : record.outcome?.queryId;
}

/** Stores a check. The caller holds its lock. */
export function saveCheck(client: CheckClient, record: StoredCheck): Promise<void> {
  return client.checkStore.put(toCheckKey(client, record.id), JSON.stringify(z.encode(getStoredSchema(), record)));
}

/** What the asker sees of a check. */
export function viewCheck({ id, app, isHosted, invitation, draft, deadline }: CheckRecord): StartedCheck {
  const secret = toLinkSecret(invitation);
  const statement = describeStatement(parseStatement(draft.statement));
  if (isHosted) return { id, url: app + secret, statement, deadline };

  const warning =
    `This link opens the web app at ${new URL(app).host}, whose host could read the person's record and key. ` +
    "Ask the data provider to upgrade, so that it hosts the consent page.";
  return { id, url: linkTo(`answer/${secret}`, { app }), statement, deadline, warning };
}
