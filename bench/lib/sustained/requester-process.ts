// The backend in `npm run bench -- sustained`. Arguments: the name of a joined market, and a private key.
import type { Hex } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { bundledSdk } from "../../../scripts/lib/programs.ts";

/** Jobs to run, of which `parallel` are under way at a time. */
export type Round = { readonly jobs: number; readonly parallel: number };

export type RoundResult = {
  /** The jobs with the right result. */
  readonly done: number;
  readonly errors: readonly string[];
};

const JOB_TIMEOUT_MS = 15 * 60_000;
/** It's also the bond, of which a testnet's default deposit covers 50. */
const MAX_PRICE = "0.2";

const files = { "double.js": "export default ({ args }) => 2 * Number(args[0]);" };

const [network = "", privateKey] = process.argv.slice(2);
const { connect } = await bundledSdk();
const quorate = await connect({ network, wallet: privateKeyToAccount(privateKey as Hex) });
let lastNumber = 0;

async function runJob(): Promise<void> {
  const number = ++lastNumber;
  const request = { program: "double.js", files, args: [String(number)], maxPrice: MAX_PRICE };
  const { text } = await quorate.runJob(request, { signal: AbortSignal.timeout(JOB_TIMEOUT_MS) });
  if (text?.trim() !== String(2 * number)) throw new Error(`Job ${number} has a wrong result: ${text}`);
}

async function runRound({ jobs, parallel }: Round): Promise<RoundResult> {
  const errors: string[] = [];
  let started = 0;

  const work = async (): Promise<void> => {
    while (started++ < jobs) await runJob().catch((error: unknown) => errors.push(String(error)));
  };
  await Promise.all(Array.from({ length: parallel }, work));

  return { done: jobs - errors.length, errors };
}

process.on("message", async (round: Round) => process.send?.(await runRound(round)));
// Node writes a profile only if the process exits by itself.
process.on("SIGTERM", () => process.exit());
process.channel?.ref();
console.log("connected");
