// Jobs and questions for the tests that look at every page.
import assert from "node:assert/strict";
import { toLinkPart } from "@quorate/core/internal";
import { type KnownVerifiers, receiptToJson, type Statement } from "@quorate/proofs/internal";
import { certificateLinkPart } from "@quorate/sdk/internal/certificates";
import {
  consentLink,
  createAsker,
  encodeQueryRecord,
  memoryQueryStore,
  receiptLink,
} from "@quorate/sdk/internal/queries";
import type { Hex } from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import type { WebMarket } from "./local-market.ts";
import { marketClient, seedRequester, seedSubject, type User } from "./seed.ts";

/** A requester with two jobs. */
export type SampleJobs = {
  readonly requester: User;
  readonly settled: Hex;
  /** Waits for payment. */
  readonly published: Hex;
  readonly certificateLink: string;
};

/** Seeds {@link SampleJobs}. */
export async function seedSampleJobs(market: WebMarket): Promise<SampleJobs> {
  const requester = await seedRequester(market);
  const settled = await requester.settleJob();
  const published = await requester.publishJob();
  const certificateLink = `#/certificate/${certificateLinkPart(await requester.sdk.certify(settled))}`;
  return { requester: await requester.user(), settled, published, certificateLink };
}

/** An asker with two questions about one subject: one is answered, and one waits for consent. */
export type SampleQuestions = {
  readonly asker: User;
  readonly subject: User;
  readonly answered: Hex;
  readonly receiptLink: string;
  readonly consentLink: string;
  /** By which a site asks the subject for a receipt. */
  readonly proveLink: string;
};

/** Seeds {@link SampleQuestions}. */
export async function seedSampleQuestions(
  market: WebMarket,
  privateKey: Hex = generatePrivateKey(),
): Promise<SampleQuestions> {
  const { url: app, network, site, client } = market;
  assert.ok(network.queryMarket);
  const [subject] = await Promise.all([seedSubject(market), market.fund(privateKeyToAccount(privateKey).address, 100)]);
  const { providerUrl, subjectKey } = await subject.sdk.card();
  const asker = createAsker({
    client: marketClient(market, network.queryMarket, privateKey),
    store: memoryQueryStore(),
    verifiers: network.verifiers as KnownVerifiers,
  });
  const statement = { ...site.statement, asOf: Number((await client.getBlock()).timestamp) } as Statement;
  const question = { providerUrl, subjectKey, statement, papers: subject.papers, askerName: "Harbor Mortgage" };

  const { queryId, consentRequest } = await asker.prepare(question);
  const { sealed } = await subject.sdk.consent(consentRequest, await subject.sdk.review(consentRequest));
  await asker.quote(queryId, sealed);
  await asker.ask(queryId);
  assert.equal((await asker.wait(queryId)).stage, "answered");
  const receipt = await asker.receipt(queryId);
  const waiting = await asker.prepare(question);

  const queries = Object.fromEntries((await asker.list()).map((record) => [record.queryId, encodeQueryRecord(record)]));
  return {
    asker: { privateKey, stored: { queries } },
    subject: await subject.user(),
    answered: queryId,
    receiptLink: `#/check/${toLinkPart(receiptToJson(receipt))}`,
    consentLink: consentLink(waiting.consentRequest, { app }),
    proveLink: receiptLink({ statement: site.statement }, { app, back: "http://localhost:3000/" }),
  };
}
