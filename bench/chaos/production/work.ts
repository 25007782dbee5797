// The rehearsal's jobs, orders and checks, and the faults that strike them.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { hexToString } from "viem";
import { privateKeyToAddress } from "viem/accounts";
import { succeed } from "../../../test/e2e/launch/guide.ts";
import { runAnnouncedJob, runBatch } from "../../../test/e2e/presets/jobs.ts";
import { runJson } from "../../../test/e2e/presets/member.ts";
import { deliverOrders, FUNDER_KEYS } from "../../../test/e2e/presets/orders.ts";
import { awaitPayment, clearStuckNonce, leaveStuckNonce, priceOut, restartGeth } from "./faults.ts";
import { apply, type Lender } from "./lender.ts";
import { getMember, getSteps, KEEPERS, type Market, PROVIDERS, restart, type } from "./market.ts";
import { PEOPLE, SECOND_MONTH } from "./payroll.ts";

/** Counts what was asked for, to compare it with what the chain shows. */
export type Tally = { jobs: number; checks: number; orders: number; wrong: number };

export type Rehearsal = { readonly market: Market; readonly lender: Lender; readonly tally: Tally };

const ENTRANTS = ["Ada", "Ben", "Cleo", "Dev", "Eva"];

const asStranger = ({ contracts, rpc }: Market): string =>
  `--home stranger --market ${contracts.market} --rpc ${rpc.join(" ")}`;

/** The guide's own job, then a script, a batch of two jobs, a draw and two orders. */
export async function runJobs({ market, tally }: Rehearsal): Promise<void> {
  for (const step of getSteps("5. Check"))
    assert.match(await succeed(type(market, step)), /paid for, agreed on and delivered/);
  for (const key of FUNDER_KEYS) await market.fund(privateKeyToAddress(key), "0.05");

  const requester = getMember(market, "Lender");
  const presets = {
    ...market,
    node: market.geth,
    requesters: { job: requester, batch: requester, order: getMember(market, "Consumer") },
    providers: PROVIDERS.map((name) => getMember(market, name)),
    keepers: KEEPERS.map((name) => getMember(market, name)),
    addStranger: async () => asStranger(market),
  };
  // With real money, the batch costs more than `--yes` spends by itself.
  const batch = runBatch(presets, "--max-total 25 --yes");
  await Promise.all([runAnnouncedJob(presets), batch, runDraw(market), deliverOrders(presets)]);
  tally.jobs += 5;
  tally.orders += 2;
}

/** A later block decides, because drand can't run on loopback. */
async function runDraw(market: Market): Promise<void> {
  const organizer = getMember(market, "Lender");
  organizer.write("names.csv", ["name", ...ENTRANTS].join("\n"));

  const line = "job run draw --set winners=2 --announce Tickets --data names.csv --seed-from block --yes";
  const { bytes, verified, recomputed } = await runJson(organizer, line);
  const winners = ENTRANTS.filter((name) => hexToString(bytes).includes(`"${name}"`));
  assert.deepEqual([winners.length, verified, recomputed], [2, true, false], hexToString(bytes));
}

async function runScript({ market, tally }: Rehearsal, base: number): Promise<void> {
  const requester = getMember(market, "Lender");
  requester.write(`power-${base}.py`, `print(${base} ** 13)`);

  tally.jobs += 1;
  const { bytes, recomputed } = await runJson(requester, `job run power-${base}.py --yes`);
  if (recomputed || Number(hexToString(bytes)) !== base ** 13) tally.wrong += 1;
}

async function check(
  { market, tally }: Rehearsal,
  person: keyof typeof PEOPLE,
  expected: "yes" | "no" | "declined",
  beforeAgreeing?: () => Promise<unknown>,
): Promise<void> {
  if (expected !== "declined") tally.checks += 1;
  if ((await apply(market, PEOPLE[person], beforeAgreeing)) !== expected) tally.wrong += 1;
}

/** Harbor makes a backup, so that it lacks all later answers. */
export async function checkAndBackUp(rehearsal: Rehearsal): Promise<void> {
  await check(rehearsal, "ada", "yes");
  await restart(rehearsal.market.getParty("Harbor"), "data-provider", "quorate backup copy");
}

export async function checkBehindStuckNonce(rehearsal: Rehearsal): Promise<void> {
  const { market, lender } = rehearsal;
  const nonce = await leaveStuckNonce(market.geth, lender);
  await Promise.all([check(rehearsal, "juergen", "no"), clearStuckNonce(market.geth, lender, nonce)]);
}

/** Geth stops while a job's payment is in its pool, and Ada agrees in that moment. */
export async function workThroughRestart(rehearsal: Rehearsal): Promise<void> {
  const { geth } = rehearsal.market;
  const { address } = getMember(rehearsal.market, "Lender");
  const reviewing = Promise.withResolvers<void>();
  const paying = reviewing.promise.then(() => awaitPayment(geth, address));

  await Promise.all([
    check(rehearsal, "ada", "yes", () => {
      reviewing.resolve();
      return paying;
    }),
    reviewing.promise.then(() => runScript(rehearsal, 3)),
    paying.then(() => restartGeth(geth)),
  ]);
}

export async function workInFullBlocks(rehearsal: Rehearsal): Promise<void> {
  const { market } = rehearsal;
  await Promise.all([priceOut(market.geth, getMember(market, "Lender").address), runScript(rehearsal, 5)]);
}

export async function restoreAndImport(rehearsal: Rehearsal): Promise<void> {
  const harbor = rehearsal.market.getParty("Harbor");
  await restart(harbor, "data-provider", "rm -r .quorate; quorate restore copy");
  await check(rehearsal, "ada", "yes");

  writeFileSync(join(harbor.folder, "payroll.csv"), SECOND_MONTH);
  await succeed(harbor.type("quorate data-provider import payroll.csv"));
  await Promise.all([check(rehearsal, "ada", "declined"), check(rehearsal, "juergen", "yes")]);
}

/** Certifies every job that the requester has, and returns the files. */
export async function certifyJobs({ market }: Rehearsal): Promise<readonly string[]> {
  const requester = getMember(market, "Lender");
  const { jobs } = await runJson(requester, "job list");

  const files: string[] = [];
  for (const { jobId } of jobs) {
    await requester.run(`job certify ${jobId} --show everything --out ${jobId}.json`);
    files.push(`${jobId}.json`);
  }
  await checkCertificates(market, files, "--again");
  return files;
}

/** A stranger accepts each only if the founders gave its result. */
export async function checkCertificates(market: Market, files: readonly string[], flags: string): Promise<void> {
  const providers = PROVIDERS.map((name) => market.accounts.get(name)).join(" ");

  for (const file of files) {
    const line = `check ${file} ${asStranger(market)} --provider ${providers} ${flags}`;
    // Nobody announced these jobs, so most are amber.
    assert.match(await getMember(market, "Lender").shell(`quorate ${line} || test $? = 6`), /^Accepted by/m);
  }
}
