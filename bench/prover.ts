// `npm run bench -- prover`: how long a proof takes, with the built-in prover and with another one beside it.
import { resolve } from "node:path";
import { createProver, proveSample } from "@quorate/proofs/node";
import { readOptions } from "../scripts/lib/check.ts";

const USAGE = "usage: npm run bench -- prover [--executable <rapidsnark>] [--json]";
const { json, executable } = readOptions(USAGE, { json: { type: "boolean" }, executable: { type: "string" } });

async function medianMs(path?: string): Promise<number> {
  const prover = await createProver({ executable: path });
  const times: number[] = [];
  while (times.length < 9) times.push((await proveSample(prover)).proveMs);
  await prover.close();
  return Math.round(times.sort((a, b) => a - b)[4] ?? 0);
}

const prover = { builtInMs: await medianMs(), executableMs: executable && (await medianMs(resolve(executable))) };
console.log(json ? JSON.stringify({ prover }) : prover);
