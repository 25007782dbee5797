import { randomInt } from "node:crypto";
import { createServer } from "node:net";

/** Below the ephemeral range, so that the system doesn't assign a port between checking and listening. */
const MIN_PORT = 20_000;
const MAX_PORT = 32_000;

/**
 * Finds `count` consecutive free ports on loopback and returns the first.
 *
 * @throws Error when fifty attempts find none.
 */
export async function freePorts(count: number): Promise<number> {
  for (let attempt = 0; attempt < 50; attempt += 1) {
    const first = randomInt(MIN_PORT, MAX_PORT - count);
    const free = await Promise.all(Array.from({ length: count }, (_, index) => isFree(first + index)));
    if (free.every((is) => is)) return first;
  }
  throw new Error(`no ${count} neighbouring ports are free`);
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(false));
    server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)));
  });
}
