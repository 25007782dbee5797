import type { ConsentRequest } from "@quorate/proofs/internal";
import type { ConsentFile, SubjectClient } from "@quorate/sdk/internal/queries";
import type { Context } from "../framework/context.ts";
import { readJsonFile } from "../input/json-file.ts";
import { loadQueries } from "./queries.ts";

/** A request for consent, from a file or from the link of a check. */
export type ConsentSource = Pick<ConsentRequest, "provider" | "dataset"> & {
  getRequest(subject: SubjectClient): Promise<ConsentRequest>;
  /** Only a link has a way back to the asker. */
  send?(subject: SubjectClient, request: ConsentRequest, consent: ConsentFile): Promise<void>;
};

/** Opens a file or a link. A link's host is never contacted: its request is on the network's relays. */
export async function openConsentSource(context: Context, text: string): Promise<ConsentSource> {
  const { output, signal } = context;
  const { proofs } = await loadQueries();
  const [, secret] = /^https?:\/\/[^#]*(?:#\/answer|\/consent)\/([^?]*)/.exec(text.trim()) ?? [];
  if (secret === undefined) {
    const request = readJsonFile(text, "consent request", proofs.parseConsentRequest);
    return { provider: request.provider, dataset: request.dataset, getRequest: async () => request };
  }

  const { completeRequest, fetchInvitation, sendAgreement } = await import("@quorate/sdk/internal/checks");
  const relays = (await context.clients()).getRelays();
  const invitation = await fetchInvitation(relays, secret, { signal });
  const onWait = (): void => output.progress("waiting for the data provider to publish your record");
  return {
    provider: invitation.request.provider,
    dataset: invitation.request.dataset,
    getRequest: async (subject) =>
      completeRequest(await context.queryReader(), subject, invitation, { signal, onWait }),
    send: (subject, request, consent) => sendAgreement(relays, subject, { invitation, request, consent }, { signal }),
  };
}
