// One backend in `npm run bench -- replicas`.
import assert from "node:assert/strict";
import { json } from "node:stream/consumers";
import { markSignaturesPrivate, pause } from "@quorate/core/internal";
import { postgresStore } from "@quorate/postgres";
import { parseReceipt, queryOfReceipt } from "@quorate/proofs/internal";
import { connect, RetryableError } from "@quorate/sdk/node";
import { testPeople } from "@quorate/sdk/testing";
import type { Hex } from "viem";
import { type LocalAccount, privateKeyToAccount } from "viem/accounts";

/** Read from standard input. */
export type ReplicaInput = {
  readonly network: string;
  readonly databaseUrl: string;
  readonly home: string;
  readonly privateKey: Hex;
  /** Such as `job-3` and `check-0`. */
  readonly ids: readonly string[];
};

/** A line of standard output. A call that's done names the job or query that it paid for. */
export type ReplicaReport = { readonly id: string; readonly step: string; readonly payment?: string };

/** A third of the default, so that less of the run is spent waiting for the dead. */
const LEASE_MS = 10_000;
const RETRY_MS = 2_000;

const report = (line: ReplicaReport): void => console.log(JSON.stringify(line));

const { network, databaseUrl, home, privateKey, ids } = (await json(process.stdin)) as ReplicaInput;
const account = privateKeyToAccount(privateKey);
const wallet: LocalAccount = markSignaturesPrivate({
  ...account,
  async signTransaction(transaction) {
    const raw = await account.signTransaction(transaction);
    report({ id: `nonce ${transaction.nonce}`, step: "signed" });
    return raw;
  },
});
const quorate = await connect({ network, home, wallet, store: postgresStore(databaseUrl, { leaseMs: LEASE_MS }) });

async function runJob(id: string): Promise<string> {
  const { jobId, text } = await quorate.runJob(
    { id, program: "echo.js", files: { "echo.js": `print("${id}")` }, maxPrice: "1" },
    { onEvent: ({ type }) => void (["requested", "opened"].includes(type) && report({ id, step: type })) },
  );
  assert.equal(text.trim(), id);
  return jobId;
}

async function runCheck(id: string): Promise<string> {
  const [answerAs, expected] = /[02468]$/.test(id) ? (["above", "yes"] as const) : (["below", "no"] as const);
  const statement = { attribute: "annual income", atLeast: "100000 USD" };
  await quorate.startCheck({ id, statement, identityDocument: testPeople[answerAs], maxPrice: "1", answerAs });

  const { status, receipt } = await quorate.finishCheck(id);
  assert.equal(status, expected);
  return `${queryOfReceipt(parseReceipt(receipt))}`;
}

async function serve(id: string): Promise<void> {
  for (;;) {
    try {
      return report({ id, step: "done", payment: await (id.startsWith("job") ? runJob(id) : runCheck(id)) });
    } catch (error) {
      console.error(`${id}: ${error}`);
      if (!(error instanceof RetryableError)) return;
    }
    await pause(RETRY_MS);
  }
}

await Promise.all(ids.map(serve));
