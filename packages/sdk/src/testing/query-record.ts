import { testAddress, testHash } from "@quorate/testkit";
import { getAddress } from "viem";
import type { QueryRecord } from "../queries/storage/record.ts";

export const ANSWER_KEY = 0x5ec4e75ec4e75ec4e7n;
const address = (index: number): `0x${string}` => getAddress(testAddress(index));

/** The record of a query that is paid and answered. */
export function makeQueryRecord(id: number, changes: Partial<QueryRecord> = {}): QueryRecord {
  const [asker, provider, verifier, token] = [1, 2, 3, 4].map(address) as [never, never, never, never];
  return {
    version: 1,
    queryId: testHash(id),
    chainId: 31_337,
    market: address(9),
    asker,
    provider,
    providerUrl: "https://payroll.example",
    dataset: testHash(7),
    definition: { version: 1, name: "Payroll" },
    statement: { kind: "attribute", asOf: 5 },
    offer: {
      circuit: "sealed-answer",
      verifier,
      verifierCodeHash: testHash(8),
      token,
      price: 2n ** 90n,
      bond: 3n,
      window: 600,
    },
    root: 2n ** 250n,
    nonce: 1n,
    subjectKey: [5n, 6n],
    subjectNonce: 2n,
    person: 3n,
    k: ANSWER_KEY,
    key: {
      key: { provider, asker, dataset: testHash(7), encryptionKey: testHash(6), expiry: 99 },
      signature: `0x${"11".repeat(65)}`,
    },
    createdAt: 1_000 + id,
    createdAtBlock: 7,
    transactions: [{ purpose: "ask", hash: testHash(9), raw: "0x02", nonce: 3, from: asker, sentAt: 5 }],
    quote: {
      quote: {
        asker,
        provider,
        query: BigInt(testHash(id)),
        dataset: testHash(7),
        root: 2n ** 250n,
        verifier,
        verifierCodeHash: testHash(8),
        token,
        price: 2n,
        bond: 3n,
        window: 600,
        expiry: 77,
      },
      signature: `0x${"22".repeat(65)}`,
    },
    found: { cipher: 1n, nullifier: 2n, proof: [1n, 2n, 3n, 4n, 5n, 6n, 7n, 8n], transaction: testHash(11) },
    ...changes,
  };
}
