import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { brotliDecompressSync } from "node:zlib";

/**
 * Unpacks data that release c8374195 stored. All keys are throwaway keys, and all people are made up. Brotli stores a
 * database and its copies only once, which gzip can't.
 *
 * - `requester`, `agent`, `data-provider`: state folders from a local market that is gone, each with its `passphrase`.
 * - `work`: that requester's programs, batch, series and certificates.
 * - `commands.txt`: on each line, a file in `expected` and the arguments that printed it.
 * - `leader`, `dump.sql`: the agent's data after a move to PostgreSQL and two more commits.
 * - `sqlite-4`, `postgres-4`, `postgres-4.sql`: a relay. `sqlite-4.json` has hashes of its answers.
 * - `interrupted`: runs of `connect` that were stopped after they paid, with their relay and chain.
 *
 * @param members - Default: all.
 */
export function unpackReleasedData(folder: string, ...members: readonly string[]): void {
  const input = brotliDecompressSync(readFileSync(new URL("released-c8374195.tar.br", import.meta.url)));
  execFileSync("tar", ["-xf", "-", "--no-same-owner", "-C", folder, ...members], { input });
}
