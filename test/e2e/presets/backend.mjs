// A backend's program. It runs with the installed package, and fails if an assertion does.
import assert from "node:assert/strict";
import { connect, isQuorateError } from "quorate/sdk";
import { privateKeyToAccount } from "viem/accounts";

const quorate = await connect({ network: "test", wallet: privateKeyToAccount(process.env.PRIVATE_KEY) });
const script = (source) => ({ program: "main.js", files: { "main.js": source }, maxPrice: "1" });
const job = script("print(42)");

await assert.rejects(quorate.runJob(script("console.error(42)")), { code: "RESULT_EMPTY" });
await assert.rejects(quorate.runJob({ ...job, maxPrice: "0.05" }), {
  code: "TERMS_NOT_TAKEN",
  message: /a price of 0\.\d+ USDC/,
});
await assert.rejects(quorate.runJob({ ...job, maxTotal: "2" }), { code: "BUDGET_TOO_LOW", message: /2 USDC/ });
await assert.rejects(quorate.runJob({ ...job, confirm: () => false }), { code: "INVALID_OPTIONS" });

// These take all the offers that providers hold for one account, so nothing below runs unless they're released.
const declined = Array.from({ length: 8 }, (_, id) =>
  quorate.runJob({ ...job, id: `declined ${id}` }, { confirm: () => false }).catch((error) => error),
);
for (const error of await Promise.all(declined)) {
  assert.ok(isQuorateError(error, "RUN_DECLINED"), error);
  assert.equal((await quorate.cancelJob(error.details.jobId)).providersNotified, true);
}

const transactions = new Set();
const onEvent = (event) => event.type === "opened" && transactions.add(event.opened.hash);
// Jobs share a transaction only if they're ready together, so the first to have its offers waits for a second.
let release;
const secondIsReady = new Promise((resolve) => {
  release = resolve;
});
const ready = new Set();
const confirm = ({ jobId }) => {
  if (ready.add(jobId).size > 1) release(true);
  return secondIsReady;
};
const invoices = [0, 0, 1, 2, 3, 4, 5, 6, 7, 8];
const batch = { ...job, tasks: [{ args: [] }] };

const [{ results }, ...outputs] = await Promise.all([
  quorate.runBatch(batch),
  ...invoices.map((number) =>
    quorate.runJob({ ...script(`print(${number})`), id: `invoice ${number}` }, { onEvent, confirm }),
  ),
]);
assert.deepEqual(
  outputs.map(({ text }) => Number(text)),
  invoices,
);
assert.ok(outputs.every(({ verified, recomputed }) => verified && !recomputed));
assert.equal(outputs[0].jobId, outputs[1].jobId);
assert.ok(transactions.size < 9);

assert.equal(results[0].text, "42\n");
await assert.rejects(quorate.runBatch({ ...batch, quorum: 3 }), { code: "BATCH_CHANGED" });
