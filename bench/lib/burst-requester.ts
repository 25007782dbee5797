// The backend in `npm run bench -- burst`. It has its own process, so that its memory can be measured.
import { json } from "node:stream/consumers";
import { connect } from "@quorate/sdk/node";
import type { Hex } from "viem";
import { privateKeyToAccount } from "viem/accounts";

/** Read from standard input. */
export type BurstInput = {
  readonly network: string;
  readonly rpc: string;
  readonly home: string;
  readonly privateKey: Hex;
  readonly jobs: number;
};

/** Written to standard output. */
export type BurstOutput = {
  /** The job of each call that returned the right result. */
  readonly done: readonly Hex[];
  /** The first job that each call opened. */
  readonly opened: readonly Hex[];
};

const TIMEOUT_MS = 30 * 60_000;

const { network, rpc, home, privateKey, jobs } = (await json(process.stdin)) as BurstInput;
const quorate = await connect({ network, rpc, home, wallet: privateKeyToAccount(privateKey) });
const done: Hex[] = [];
const opened = new Map<number, Hex>();

async function run(index: number): Promise<void> {
  const files = { "double.js": `print(${index} * 2)` };
  const { jobId, text } = await quorate.runJob(
    { program: "double.js", files, maxPrice: "1", id: `burst-${index}` },
    {
      signal: AbortSignal.timeout(TIMEOUT_MS),
      onEvent: (event) => {
        if (event.type === "opened" && !opened.has(index)) opened.set(index, event.jobId);
      },
    },
  );
  if (text?.trim() !== String(index * 2)) throw new Error(`wrong result: ${text}`);

  done.push(jobId);
  console.error(`${done.length} of ${jobs} done and ${opened.size} opened after ${Math.round(process.uptime())} s`);
}

await Promise.all(
  Array.from({ length: jobs }, (_, index) => run(index).catch((error) => console.error(`call ${index}: ${error}`))),
);

console.log(JSON.stringify({ done, opened: [...opened.values()] } satisfies BurstOutput));
