// Data that releases stored. All keys are throwaway keys, and all people are made up. Their markets are gone, and
// something else may have their ports by now. Brotli stores a database and its copies only once, which gzip can't.
//
// a7a4c89 has:
// - `requester`, `buyer`, `provider`, `data-provider`, `asker`, `subject`: state folders, each with its `passphrase`.
// - `relay`, with some of its blocks, and in `agent` the configuration file of an agent.
// - `commands.txt`: on each line, a file in `expected` and the arguments that printed it, apart from its sentences.
//
// 01d8f3d9 has:
// - `requester`, `agent`, `data-provider`: state folders. The last two ran on their `agent.json` and `domain.json`, and
//   were rearranged for the command line.
// - `work`: that requester's programs, results and certificates.
// - `commands.txt` and `expected`.
//
// c8374195 and 9c138307 have:
// - `requester`, `data-provider`: state folders, each with its `passphrase`.
// - `work`: that requester's programs, results and certificates.
// - `commands.txt` and `expected`.
// - `interrupted`: runs of `connect` that were stopped after they paid, with their relay and chain.
//
// c8374195 also has:
// - `agent`: a provider's state folder.
// - `leader`, `dump.sql`: the agent's data after a move to PostgreSQL and two more commits.
// - `sqlite-4`, `postgres-4`, `postgres-4.sql`: a relay. `sqlite-4.json` has hashes of its answers.
//
// 9c138307 also has:
// - `launcher`: launched a market, and ran a relay and a provider. `member` and `data-provider` joined it.
// - `backend`: the `directory` of a `connect`, with a finished job and an open check.
// - in `interrupted`: a check at each stage, and their data provider, which was stopped during a proof.
// - `browser`: what the web app's storage code wrote for those jobs and queries under Node.js, and a backup of it.
// - `ceremony`: a closed ceremony for a tiny circuit, without its phase 1 file and witness calculators.
// - in `expected`: the records and keys that this release read from those folders, and hashes of the relay's answers.
//
// f63ebccb has:
// - `market`: a launcher with its relay, a founder that has voted, and a requester with two jobs and a certificate.
// - `consent`: a data provider with a login, a saved mapping and a hosted consent, and the asker's receipt.
// - in both: `commands.txt` and `expected`, as above.
// - `backend`: a dump of a PostgreSQL store, a `directory` with a daily budget, a table mapping, and in `rpc.json` what
//   their chain answered.
//
// d86bb7be has:
// - `market`: a launcher with its relay, a founder with two jobs, and a requester with a certificate.
// - `data-provider`: three months of records, with a leaver, a rehire, an erased person, an audit log and a receipt.
// - `requester`: a state folder, mappings and certificates, and in `file-store` a `directory` with a daily budget.
//   `runs.json` has the calls of its finished, open and erased runs, and `rpc.json` what their chain answered.
// - in all three: `commands.txt` and `expected`.
//
// b11844bdd has:
// - `data-provider`: records with and without a source, a leaver, an erased person, an audit log and a receipt.
// - `requester`: like that of d86bb7be, with unpaid runs too. Its `work` has a link's file and four certificates, of
//   which `python` and `stv` have evidence.
// - in both: `commands.txt` and `expected`.
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { brotliDecompressSync } from "node:zlib";

/** A release that has an archive here, by its commit, oldest first. */
export type StoredRelease = "a7a4c89" | "01d8f3d9" | "c8374195" | "9c138307" | "f63ebccb" | "d86bb7be" | "b11844bdd";

/**
 * Unpacks data that a release stored.
 *
 * @param members - Default: all.
 */
export function unpackReleasedData(release: StoredRelease, folder: string, ...members: readonly string[]): void {
  const input = brotliDecompressSync(readFileSync(new URL(`released-${release}.tar.br`, import.meta.url)));
  execFileSync("tar", ["-xf", "-", "--no-same-owner", "-C", folder, ...members], { input });
}

/** Like {@link unpackReleasedData}, into a new folder that is removed after the test. */
export function unpackForTest(t: TestContext, release: StoredRelease, ...members: readonly string[]): string {
  const folder = mkdtempSync(join(tmpdir(), "quorate-released-"));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  unpackReleasedData(release, folder, ...members);
  return folder;
}
