import { test } from "node:test";
import { subjectFromSecret } from "@quorate/proofs/internal";
import { assertParser, testAddress, testDomain, testHash } from "@quorate/testkit";
import { parseTrustPolicy } from "./market/trust/policy.ts";
import { parseConsentFile, parseSubjectCard } from "./queries/subject/handover.ts";

test("a trust policy round-trips, or is rejected with its error code", () => {
  const allowed = { provider: testAddress(1), organization: "Ada", agents: [testAddress(2)], note: "known" };
  const policy = {
    version: 1,
    accept: "history",
    allow: [allowed],
    deny: [{ provider: testAddress(3) }],
    leastBond: "5",
  };
  const codes = ["TRUST_POLICY_INVALID"];
  assertParser({ samples: [{ version: 1 }, policy], parse: parseTrustPolicy, codes, seed: 1 });
});

test("a subject card round-trips, or is rejected with its error code", () => {
  const { publicKey: subjectKey } = subjectFromSecret(new Uint8Array(32).fill(7), testAddress(1));
  const card = {
    version: 1,
    ...testDomain,
    provider: testAddress(1),
    providerUrl: "https://payroll.example",
    dataset: testHash(2),
    subjectKey,
  };
  const codes = ["SUBJECT_CARD_INVALID", "SUBJECT_CARD_OTHER_MARKET"];
  assertParser({ samples: [card], parse: (json) => parseSubjectCard(json, testDomain), codes, seed: 2, runs: 100 });
});

test("a consent file round-trips, or is rejected with its error code", () => {
  const consent = { version: 1, query: testHash(3), consent: "AQID", notAfter: 100 };
  const codes = ["CONSENT_FILE_INVALID", "CONSENT_FILE_OTHER_QUERY"];
  assertParser({ samples: [consent], parse: (json) => parseConsentFile(json, testHash(3)), codes, seed: 3 });
});
