import { isLocalChain } from "@quorate/chain";
import { FatalError, generateEncryptionKeyPair, systemClock, unixSeconds } from "@quorate/core/internal";
import {
  AS_OF_TOLERANCE_S,
  consentRequestToJson,
  generateSubjectNonce,
  personOf,
  sealIdentity,
} from "@quorate/proofs/internal";
import { type CallOptions, handOver } from "@quorate/wire/internal";
import { createAskerContext } from "../asker/create-asker.ts";
import { buildConsentRequest, draftQuery, requireAnswerable } from "../asker/prepare-query.ts";
import { resolveTerms } from "../asker/request-consent.ts";
import { requireVerificationKey } from "../asker/run-query.ts";
import { toAskerOptions } from "../client.ts";
import { findPage, requireCommonRelay } from "./consent-page.ts";
import { findLocalProvider } from "./discover.ts";
import { toLinkSecret } from "./invitation.ts";
import { sealNamedIdentity } from "./named-identity.ts";
import { expireKey } from "./one-time-key.ts";
import { checkChanged, hashParameters, validateStart } from "./parameters.ts";
import { playTestPerson } from "./play-test-person.ts";
import { type CheckRecord, loadCheck, type StoredCheck, saveCheck, toCheckKey, viewCheck } from "./record.ts";
import { signInvitation } from "./sign-invitation.ts";
import type { CheckClient, StartCheckParameters, StartedCheck } from "./types.ts";

/** See `Checks.startCheck`. */
export async function startCheck(
  client: CheckClient,
  parameters: StartCheckParameters,
  options: CallOptions = {},
): Promise<StartedCheck> {
  validateStart(parameters, options, client.clock);
  const { id = crypto.randomUUID(), answerAs } = parameters;
  const { signal } = options;
  if (answerAs !== undefined && !isLocalChain(client.network.chainId)) {
    throw new FatalError("INVALID_OPTIONS", "Test people only exist on the local market. Send a real person the link.");
  }

  const loadOrCreate = async (): Promise<StoredCheck> =>
    (await loadCheck(client, id)) ?? (await createWithKey(client, id, parameters, signal));
  const record = await client.sending(loadOrCreate, toCheckKey(client, id), signal);
  if (record.parametersHash !== hashParameters(parameters)) throw checkChanged(id);
  if ("ending" in record) return record.started;

  const isOpen = record.outcome === undefined && unixSeconds(client.clock ?? systemClock) < record.deadline;
  if (isOpen && answerAs !== undefined) await playTestPerson(client, record, answerAs, signal);
  return viewCheck(record);
}

/** Creates a check whose one-time key ends at its deadline, even if nobody finishes it, or at once if this fails. */
async function createWithKey(
  client: CheckClient,
  id: string,
  parameters: StartCheckParameters,
  signal: AbortSignal | undefined,
): Promise<CheckRecord> {
  const drafts: CheckRecord["draft"][] = [];
  const record = await createCheck(client, id, parameters, signal, (draft) => drafts.push(draft)).catch(
    async (error: unknown) => {
      for (const draft of drafts) await expireKey(client, draft);
      throw error;
    },
  );

  // A write that fails may still have been stored, so from here on the key stays.
  await saveCheck(client, record);
  const { draft, deadline } = record;
  const expiresInS = Math.max(0, deadline - unixSeconds(client.clock ?? systemClock));
  if (parameters.expiresInS !== undefined && deadline < draft.key.key.expiry)
    await expireKey(client, draft, expiresInS);
  return record;
}

async function createCheck(
  client: CheckClient,
  id: string,
  parameters: StartCheckParameters,
  signal: AbortSignal | undefined,
  onDraft: (draft: CheckRecord["draft"]) => void,
): Promise<CheckRecord> {
  const { identityDocument, returnUrl, expiresInS = Number.POSITIVE_INFINITY } = parameters;
  await client.refresh?.(signal);
  const context = createAskerContext(toAskerOptions(client));
  const providerUrl = parameters.providerUrl ?? (await requireLocalProvider(client, parameters, signal));

  const terms = await resolveTerms(client, { ...parameters, providerUrl, label: id }, signal);
  const offered = await requireAnswerable(context, terms);
  requireVerificationKey(client, offered.offer);
  const page = await findPage(client, offered.listed, signal);
  const draft = await draftQuery(context, offered, terms);
  onDraft(draft);

  const staleAt = offered.listed.definition.history
    ? Number.POSITIVE_INFINITY
    : offered.statement.asOf + AS_OF_TOLERANCE_S;
  const deadline = Math.min(unixSeconds(context.clock) + expiresInS, draft.key.key.expiry, staleAt);

  const { publicKey: replyKey, privateKey } = generateEncryptionKeyPair();
  // Anyone with the link could test guesses against the identity hash. Only the web app needs it, for a key that
  // was stored without ID details.
  const person = page.isHosted ? generateSubjectNonce() : personOf(identityDocument);
  const blank = buildConsentRequest({ ...draft, person, subjectKey: [0n, 0n], root: 0n });
  const request = consentRequestToJson(blank);
  const unsigned = {
    version: 1,
    request,
    papers: await sealIdentity(identityDocument),
    identity: page.isHosted && (await sealNamedIdentity(identityDocument, { request: blank, replyKey })),
    // Without it, a 0.6.0 consent page takes most titles for part of the name.
    ignoresTitles: true,
    replyKey,
    deadline,
    returnUrl,
  };
  const invitation = offered.listed.consentPage?.needsSignature
    ? { ...unsigned, signature: await signInvitation(context, blank, unsigned) }
    : unsigned;

  // Publish first, so that every stored check has a working link. Until this returns, nobody knows that link.
  await handOver(client.relays, toLinkSecret(invitation), { json: invitation, expiry: deadline }, { signal });
  await requireCommonRelay(client, offered.listed, toLinkSecret(invitation), signal);

  const parametersHash = hashParameters(parameters);
  const record: CheckRecord = {
    version: 1,
    id,
    parametersHash,
    ...page,
    deadline,
    papers: identityDocument,
    draft,
    invitation,
    privateKey,
  };
  return record;
}

async function requireLocalProvider(
  client: CheckClient,
  parameters: StartCheckParameters,
  signal: AbortSignal | undefined,
): Promise<string> {
  const found = isLocalChain(client.network.chainId) ? await findLocalProvider(client, parameters, signal) : undefined;
  if (found !== undefined) return found;

  throw new FatalError(
    "INVALID_OPTIONS",
    "Pass the URL of the data provider that you trust as providerUrl, or as --url on the command line.",
  );
}
