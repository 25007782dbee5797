// Simulates a relay's past: what a steady stream of jobs like one real job has left in its store.
import { randomBytes } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { cidOf, RAW_CODEC } from "@quorate/core/internal";
import { getBlockPath } from "../../../packages/relay/src/block-files.ts";
import { type Admission, openAdmission } from "./admission.ts";
import type { Footprint } from "./footprint.ts";
import type { LaunchedMarket } from "./market.ts";

export type Traffic = { readonly jobsPerDay: number; readonly days: number };

const DAY_S = 86_400;
const JOBS_PER_BATCH = 1_000;

const createId = (): string => `0x${randomBytes(32).toString("hex")}`;

/**
 * Fills a stopped relay with the jobs before the sample, oldest first. Its triggers count each row against its quotas.
 *
 * Passing millions of entries through its checks would take too long. But its counters only grow here, so a batch fits
 * if it then admits one more job. Otherwise the batch is taken back, and the relay decides on each of its entries.
 *
 * @returns The error code of each entry that the relay refused.
 */
export async function fillRelay(market: LaunchedMarket, sample: Footprint, traffic: Traffic): Promise<string[]> {
  const folder = join(market.relayHome, "relay");
  using db = new DatabaseSync(join(folder, "relay.sqlite"));
  db.exec("PRAGMA synchronous = OFF; PRAGMA cache_size = -1000000");

  const writeBlock = (cid: string, bytes: Uint8Array): void => {
    const path = getBlockPath(join(folder, "blocks"), cid);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, bytes);
  };
  const admission = openAdmission(db, market, writeBlock);
  const copy = createCopier(db, sample, writeBlock);

  const { jobsPerDay, days } = traffic;
  const refusals: string[] = [];
  const endsAt = Math.min(...sample.messages.map(({ json }) => JSON.parse(json).createdAt));

  for (let oldest = jobsPerDay * days; oldest > 0; oldest -= JOBS_PER_BATCH) {
    const ages = Array.from({ length: Math.min(oldest, JOBS_PER_BATCH) }, (_, index) => oldest - index);
    const jobs = ages.map((age) => shiftJob(sample, -Math.round((age * DAY_S) / jobsPerDay), endsAt));

    const removeBatch = markRows(db);
    copy(jobs);

    const removeProbe = markRows(db);
    const probe = shiftJob(jobs.at(-1) as Footprint, 0, 0);
    const fits = (await offer(admission, probe)).length === 0;
    removeProbe();
    if (fits) continue;

    removeBatch();
    for (const job of jobs) refusals.push(...(await offer(admission, job)));
  }
  return refusals;
}

/** What a job like this one, moved in time, still has on the relay at `now`. */
function shiftJob({ messages, blocks, requester }: Footprint, seconds: number, now: number): Footprint {
  const job = createId();
  const shift = <Row extends { readonly expiry: number }>(rows: readonly Row[]): Row[] =>
    rows.filter(({ expiry }) => expiry + seconds >= now).map((row) => ({ ...row, expiry: row.expiry + seconds }));

  return {
    messages: shift(messages).map((row) => (row.topic === requester.job ? { ...row, topic: job } : row)),
    blocks: shift(blocks),
    requester: { ...requester, job },
  };
}

async function offer(admission: Admission, { messages, blocks }: Footprint): Promise<string[]> {
  const codes = await Promise.all(messages.map(admission.postMessage));
  for (const block of blocks) codes.push(await admission.putBlock(block));
  return codes.filter((code) => code !== undefined);
}

/** Returns a function that stores jobs without any check. Messages keep the sample's text, and blocks are random. */
function createCopier(
  db: DatabaseSync,
  sample: Footprint,
  writeBlock: (cid: string, bytes: Uint8Array) => void,
): (jobs: readonly Footprint[]) => void {
  const prepareInsert = (table: string, row: object = {}) =>
    db.prepare(`INSERT INTO ${table} (${Object.keys(row)}) VALUES (:${Object.keys(row).join(", :")})`);
  const insertMessage = prepareInsert("messages", sample.messages[0]);
  const insertBlock = prepareInsert("blocks", sample.blocks[0]);
  const insertRequester = prepareInsert("requesters", { ...sample.requester, expiry: 0 });

  const copyJob = ({ messages, blocks, requester }: Footprint): void => {
    for (const message of messages) insertMessage.run({ ...message, seq: null, digest: createId() });

    const expiries = messages.map(({ expiry }) => expiry);
    if (expiries.length > 0) insertRequester.run({ ...requester, expiry: Math.max(...expiries) });

    for (const block of blocks) {
      const bytes = randomBytes(block.size);
      const cid = cidOf(RAW_CODEC, bytes).toString();
      writeBlock(cid, bytes);
      insertBlock.run({ ...block, cid });
    }
  };

  return (jobs) => {
    db.exec("BEGIN");
    jobs.forEach(copyJob);
    db.exec("COMMIT");
  };
}

/** Returns a function that deletes the rows that are added from now on. The relay removes their files when it starts. */
function markRows(db: DatabaseSync): () => void {
  const deletions = ["messages", "blocks", "requesters"].map((table) => {
    const last = db.prepare(`SELECT coalesce(max(rowid), 0) AS id FROM ${table}`).get()?.id;
    return `DELETE FROM ${table} WHERE rowid > ${last};`;
  });
  return () => db.exec(deletions.join(""));
}
