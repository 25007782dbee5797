// A program for release d86bb7be, which added the calls that take a run's id, and results that JSON can hold.
import { readFileSync } from "node:fs";
import { connect, isQuorateError } from "@quorate/sdk";
import { privateKeyToAccount } from "viem/accounts";

function getCode(error: unknown): string {
  if (isQuorateError(error)) return error.code;
  throw error;
}

const { network, privateKey } = JSON.parse(readFileSync("market.json", "utf8"));
const quorate = await connect({ network, wallet: privateKeyToAccount(privateKey), home: "runs" });
const job = { id: "answer", program: "answer.js", files: { "answer.js": "print(6 * 7)" }, maxPrice: "1", spares: 0 };

const statuses: ("none" | "unpaid" | "running" | "finished" | "failed" | "canceled" | "erased")[] = [];
async function noteStatus(): Promise<void> {
  statuses.push((await quorate.getRun(job.id))?.status ?? "none");
}

async function runUntil(eventType: string): Promise<void> {
  const stop = new AbortController();
  try {
    await quorate.runJob(job, { signal: stop.signal, onEvent: ({ type }) => type === eventType && stop.abort() });
  } catch (error) {
    if (!stop.signal.aborted) throw error;
  }
  await noteStatus();
}

await noteStatus();
await runUntil("requested");
const canceled: { readonly jobId: string } = await quorate.cancelRun(job.id);
await noteStatus();
await runUntil("opened");

const result = await quorate.resumeRun(job.id);
await noteStatus();
const isPaidOnce = (await quorate.runJob({ ...job, maxPrice: "2" })).jobId === result.jobId;

await quorate.eraseRun(job.id);
await noteStatus();
const refusals = [await quorate.runJob(job).catch(getCode), await quorate.cancelRun("another").catch(getCode)];

console.log(JSON.stringify({ statuses, result, isReplaced: canceled.jobId !== result.jobId, isPaidOnce, refusals }));
