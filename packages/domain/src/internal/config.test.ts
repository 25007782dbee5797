import assert from "node:assert/strict";
import { test } from "node:test";
import { assertParser, testAddress } from "@quorate/testkit";
import { parseDomainConfig } from "./config.ts";
import { parseImportMapping } from "./offline.ts";

const site = { chainId: 1, market: testAddress(1), provider: testAddress(2) };
const least = { ...site, rpcUrls: ["http://127.0.0.1:8545"], dataDir: "data" };

test("a person waits five seconds for a root, unless the operator has set an interval", () => {
  assert.deepEqual(parseDomainConfig(least).publish, { everyS: 60, requestedEveryS: 5 });
  assert.deepEqual(parseDomainConfig({ ...least, publish: { everyS: 60 } }).publish, {
    everyS: 60,
    requestedEveryS: 60,
  });
});

test("parses settings unchanged, or rejects them with an error code", () => {
  const offer = { dataset: "payroll", circuit: "scorecard", verifier: testAddress(3), token: testAddress(4) };
  const more = {
    ...least,
    name: "Payroll",
    health: { host: "127.0.0.1", port: 0 },
    askers: { mode: "listed", allow: [] },
    offers: [{ ...offer, price: "1", bond: "2", window: 60 }],
    maxLockedBonds: { [testAddress(4)]: "5" },
  };
  assertParser({ samples: [least, more], parse: parseDomainConfig, codes: ["DOMAIN_CONFIG"], seed: 1 });
});

test("parses a mapping unchanged, or rejects it with an error code", () => {
  const column = (name: string): object => ({ column: name });
  const terms = { validFrom: column("from"), validUntil: "2030-01-01", budget: 5 };
  const mapping = {
    version: 1,
    decimal: ",",
    subject: column("id"),
    papers: { name: column("name"), birthDate: column("born"), documentNumber: column("passport") },
    records: [
      { attribute: "income", unit: column("currency"), scale: 2, signed: false, value: column("income"), ...terms },
      { scorecard: "credit", values: { income: column("income"), debt: column("debt") }, ...terms },
    ],
  };
  // A string is parsed as file content, with the same rules and error code.
  const codes = ["MAPPING_INVALID", "POLICY_INVALID"];
  assertParser({ samples: [mapping], parse: parseImportMapping, codes, seed: 2 });
});
