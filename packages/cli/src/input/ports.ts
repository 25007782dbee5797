import { FatalError } from "@quorate/core";
import type { Output } from "../output/output.ts";
import { parseInteger } from "./units.ts";

/** Ports of other protocols, which `fetch` never connects to: https://fetch.spec.whatwg.org/#port-blocking */
const BLOCKED: ReadonlySet<number> = new Set([
  1, 7, 9, 11, 13, 15, 17, 19, 20, 21, 22, 23, 25, 37, 42, 43, 53, 69, 77, 79, 87, 95, 101, 102, 103, 104, 109, 110,
  111, 113, 115, 117, 119, 123, 135, 137, 139, 143, 161, 179, 389, 427, 465, 512, 513, 514, 515, 526, 530, 531, 532,
  540, 548, 554, 556, 563, 587, 601, 636, 989, 990, 993, 995, 1719, 1720, 1723, 2049, 3659, 4045, 4190, 5060, 5061,
  6000, 6566, 6665, 6666, 6667, 6668, 6669, 6679, 6697, 10080,
]);

/**
 * Parses the first of `count` consecutive ports, all of which clients must be able to reach.
 *
 * @param what - The flag to name in errors.
 * @throws FatalError `USAGE_NUMBER`
 */
export function parsePorts(text: string, what: string, count: number): number {
  const first = parseInteger(text, what, 1, 65_536 - count);
  const blocked = Array.from({ length: count }, (_, index) => first + index).find((port) => BLOCKED.has(port));
  if (blocked === undefined) return first;
  throw new FatalError(
    "USAGE_NUMBER",
    `${what} ${first} takes ports ${first} to ${first + count - 1}, but browsers and Node refuse to connect to ` +
      `port ${blocked}. Choose another, such as 9545.`,
  );
}

/**
 * Parses a server's port, or 0 for any. A blocked port only gets a warning, because a proxy can still reach it.
 *
 * @param what - The flag to name in errors.
 * @throws FatalError `USAGE_NUMBER`
 */
export function parsePort(output: Pick<Output, "warn">, text: string, what: string): number {
  const port = parseInteger(text, what, 0, 65_535);
  if (BLOCKED.has(port))
    output.warn(`Browsers and Node refuse to connect to port ${port}. Choose another, unless only a proxy uses it.`);
  return port;
}
