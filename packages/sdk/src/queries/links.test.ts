import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCode } from "@quorate/testkit";
import { consentLink, returnedConsent, returnWithConsent } from "./links.ts";
import { toConsentFile } from "./subject/handover.ts";

test("doesn't create a link for an invalid consent request", async () => {
  const error = await assertCode(
    () => consentLink({} as never, { app: "https://app.example/" }),
    "CONSENT_REQUEST_INVALID",
  );
  assert.match(error.message, /dataset: /);
});

test("returns a consent in the URL fragment, and only for its own question", async () => {
  const consent = toConsentFile({ query: 5n, sealed: "AQID", notAfter: 100 });
  const address = returnWithConsent("https://harbor.example/apply?id=7", consent);
  assert.equal(new URL(address).search, "?id=7");
  assert.deepEqual(returnedConsent(address, consent.query), consent);
  assert.equal(returnedConsent("https://harbor.example/apply#top", consent.query), undefined);
  await assertCode(() => returnedConsent(address, `0x${"0".repeat(64)}`), "CONSENT_FILE_OTHER_QUERY");
  await assertCode(
    () => returnedConsent("https://a.example/#quorate-consent=%%", consent.query),
    "CONSENT_FILE_INVALID",
  );
});
