import type {
  AttributeDefinition,
  IdentityDocument,
  ScorecardDefinition,
} from "@quorate/receipt-check/internal/questions";
import { keccak256, stringToBytes } from "viem";

/** `above` earns 120,000 USD and `below` 60,000. The record of `expired` has ended, and `declines` never agrees. */
export type TestPersonName = "above" | "below" | "expired" | "declines";

/** The identity documents of the test people, who exist on the local market and in the mock. */
export const testPeople: Readonly<Record<TestPersonName, IdentityDocument>> = {
  above: { name: "Alex Above", birthDate: "1990-01-01", documentNumber: "TEST1001" },
  below: { name: "Blake Below", birthDate: "1990-01-01", documentNumber: "TEST1002" },
  expired: { name: "Eden Expired", birthDate: "1990-01-01", documentNumber: "TEST1003" },
  declines: { name: "Drew Declines", birthDate: "1990-01-01", documentNumber: "TEST1004" },
};

/** The keys of {@link testPeople}. */
export const TEST_PERSON_NAMES: readonly TestPersonName[] = ["above", "below", "expired", "declines"];

/** A test person's record. Amounts are dollars a year. */
export function getTestRecord(name: TestPersonName): { income: number; debtService: number; score: number } {
  if (name === "below") return { income: 60_000, debtService: 30_000, score: 620 };
  return { income: 120_000, debtService: 24_000, score: 760 };
}

/** The seed of a test person's key. It's public, so that anyone can play them. */
export function getTestSecret(name: TestPersonName): Uint8Array {
  return keccak256(stringToBytes(`quorate/test-person/${name}`), "bytes");
}

/** The attribute of the local payroll provider. */
export const testIncome: AttributeDefinition = {
  name: "annual income",
  unit: "USD",
  scale: 0,
  signed: false,
  description: "Gross income of the last twelve months, all sources.",
};

/** The scorecard of the local credit provider. */
export const testCreditFile: ScorecardDefinition = {
  name: "credit file",
  description: "Income, cost of loans and score of the same day.",
  fields: [
    testIncome,
    {
      name: "debt service",
      unit: "USD",
      scale: 0,
      signed: false,
      description: "What all loans cost in twelve months, interest and repayment.",
    },
    { name: "credit score", unit: "", scale: 0, signed: false, description: "300 to 850, higher is better." },
  ],
};
