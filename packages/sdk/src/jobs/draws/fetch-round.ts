import * as z from "zod";
import { type Beacon, verifyRound } from "../../chain/draws/beacons.ts";

/** Public relays of drand. None of them is trusted. */
export const DRAND_RELAYS: readonly string[] = [
  "https://api.drand.sh",
  "https://api2.drand.sh",
  "https://api3.drand.sh",
  "https://drand.cloudflare.com",
];

/** A round whose signature was verified. All hex is without `0x`. */
export type Round = { readonly round: number; readonly signature: string; readonly seed: string };

const TIMEOUT_MS = 10_000;
/** A valid response has about 200. */
const MAX_BYTES = 4_096;
const answerSchema = z.object({ round: z.int().positive(), signature: z.string().regex(/^[0-9a-f]{96}$/) });

/**
 * Asks all relays at once, and takes the first answer that the beacon signed.
 *
 * @returns Undefined if no relay has one.
 */
export async function fetchRound(
  beacon: Beacon,
  wanted: number | "latest",
  relays: readonly string[],
  signal?: AbortSignal,
): Promise<Round | undefined> {
  const done = new AbortController();
  const timer = setTimeout(() => done.abort(), TIMEOUT_MS);
  const limit = signal === undefined ? done.signal : AbortSignal.any([signal, done.signal]);
  const ask = async (relay: string): Promise<Round> => {
    const url = `${relay.replace(/\/+$/, "")}/${beacon.hash}/public/${wanted}`;
    const response = await fetch(url, { signal: limit, redirect: "error", credentials: "omit" });
    const { round, signature } = answerSchema.parse(JSON.parse(await readText(response)));
    limit.throwIfAborted();
    const seed = wanted === "latest" || wanted === round ? await verifyRound(beacon, round, signature) : undefined;
    if (seed === undefined) throw new Error("not the beacon's signature of this round");
    return { round, signature, seed };
  };
  const found = await Promise.any(relays.map(ask)).catch(() => undefined);
  clearTimeout(timer);
  done.abort();
  signal?.throwIfAborted();
  return found;
}

async function readText({ body }: Response): Promise<string> {
  const reader = body?.getReader();
  let text = "";
  for (let part = await reader?.read(); part?.done === false; part = await reader?.read()) {
    text += new TextDecoder().decode(part.value);
    if (text.length > MAX_BYTES) throw new Error("the answer is too long");
  }
  return text;
}
