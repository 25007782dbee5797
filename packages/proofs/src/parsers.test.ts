import { readFileSync } from "node:fs";
import { describe, it } from "node:test";
import { parseStatement, parseVerificationKey, type Statement } from "@quorate/receipt-check/internal/questions";
import { assertParser } from "@quorate/testkit";
import { consentRequestToJson, parseConsentRequest, parseDatasetDefinition, parseReceipt } from "./internal.ts";
import { parseRecord } from "./record.ts";
import {
  ASKER,
  AT_LEAST,
  buildIncomeRecord,
  buildReviewParameters,
  CARD,
  CODE_HASH,
  DATASET,
  income,
  MARKET,
  NOW,
  PROVIDER,
  TERMS,
  VERIFIER,
} from "./testing/fixture.ts";

const scorecard: Statement = {
  kind: "scorecard",
  scorecard: CARD,
  clauses: [{ coefficients: { "yearly income": "1", debt: "-2.5" }, atLeast: "1000", weight: 3 }],
  cutoff: 2,
  asOf: NOW,
};
const receipt = {
  version: 1,
  chainId: 31_337,
  market: MARKET,
  provider: PROVIDER,
  dataset: CODE_HASH,
  asker: ASKER,
  verifier: VERIFIER,
  verifierCodeHash: CODE_HASH,
  circuit: "sealed-answer",
  nonce: "99",
  subjectRef: "5",
  person: "0",
  statement: AT_LEAST,
  k: "77",
  root: "6",
  cipher: "8",
  nullifier: "9",
  proof: Array(8).fill("1"),
};

describe("JSON input round-trips, or is rejected with a coded error", () => {
  it("a statement", () => {
    const samples = [AT_LEAST, income({ relation: "between", low: "1", high: "2.50 EUR" }), scorecard];
    assertParser({ samples, parse: parseStatement, codes: ["STATEMENT_INVALID", "VALUE_INVALID"], seed: 1 });
  });

  it("a record", () => {
    const card = { kind: "scorecard", scorecard: CARD, values: [1n, 2n, 3n, 0n, 0n, 0n, 0n, 0n], ...TERMS };
    assertParser({ samples: [buildIncomeRecord("5"), card], parse: parseRecord, codes: ["RECORD_INVALID"], seed: 2 });
  });

  it("a dataset definition", () => {
    assertParser({ samples: [DATASET], parse: parseDatasetDefinition, codes: ["DATASET_INVALID"], seed: 3 });
  });

  it("a consent request", () => {
    assertParser({
      samples: [
        consentRequestToJson(buildReviewParameters().request),
        { ...buildReviewParameters().request, askerName: "A bank" },
      ],
      parse: parseConsentRequest,
      codes: ["CONSENT_REQUEST_INVALID"],
      seed: 5,
    });
  });

  it("a receipt", () => {
    const samples = [receipt, { ...receipt, statement: scorecard, transaction: CODE_HASH }];
    assertParser({ samples, parse: parseReceipt, codes: ["RECEIPT_INVALID"], seed: 6 });
  });

  it("a verification key", () => {
    const file = new URL("../../../circuits/keys/scorecard.json", import.meta.url);
    const { verificationKey } = JSON.parse(readFileSync(file, "utf8"));
    assertParser({
      samples: [verificationKey],
      parse: (json) => parseVerificationKey(json) && json,
      codes: ["VERIFICATION_KEY_INVALID"],
      seed: 7,
      // Each successful parse costs a pairing.
      runs: 40,
    });
  });
});
