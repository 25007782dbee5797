import assert from "node:assert/strict";
import { test } from "node:test";
import { handOver, handoverSecret } from "@quorate/wire/internal";
import { getAddress } from "viem";
import { memoryRelays } from "../testing/memory-relays.ts";
import { receiveConsent, sendConsent } from "./short-link.ts";
import type { QueryRecord } from "./storage/record.ts";
import { toConsentFile } from "./subject/handover.ts";

const domain = { chainId: 31_337, market: getAddress("0x00000000000000000000000000000000000000b2") } as const;

test("delivers a consent to the asker by its link, and ignores junk on the topic", async () => {
  const relays = memoryRelays(domain);
  const consent = toConsentFile({ query: 5n, sealed: "AQID", notAfter: Math.floor(Date.now() / 1_000) + 600 });
  const record = { k: 7n, queryId: consent.query } as QueryRecord;
  const key = new Uint8Array(32);
  key[31] = 7;
  const secret = handoverSecret(key);
  const signal = AbortSignal.timeout(5_000);
  const waiting = receiveConsent(record, { relays, signal });
  const other = toConsentFile({ query: 6n, sealed: "AQID", notAfter: consent.notAfter });
  for (const json of [null, { consent: "yes" }, { consent: other }]) {
    await handOver(relays, secret, { json, expiry: consent.notAfter });
  }
  await sendConsent(secret, consent, { relays });
  assert.deepEqual(await waiting, consent);
  assert.equal(JSON.stringify(relays.messages).includes(consent.query), false);
});
