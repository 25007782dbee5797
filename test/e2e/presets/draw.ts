// A draw, from its announcement to a stranger's check.
import assert from "node:assert/strict";
import { backdateDraw, ROUND } from "./beacon.ts";
import type { Market } from "./market.ts";
import { runCleanly, runJson } from "./member.ts";

/** The backdated commitment is shortly before its round, at 11:00. */
const BEFORE_COMMITMENT = "2023-09-15T06:00Z";
const AFTER_COMMITMENT = "2023-09-15T11:00Z";

export async function runDraw(market: Market<"draw">): Promise<void> {
  const organizer = market.requesters.draw;
  const draw = "draw --set winners=2 --announce Tickets";
  const { rules } = await runJson(organizer, `job rules ${draw}`);
  organizer.write("names.csv", "name\nAda\nBen\nCleo\nDev\nEva\n");

  // Waiting this long for a spare would outlast the command's timeout.
  const line = `job run ${draw} --data names.csv --price 1 --wait 50m --yes --json`;
  const locking = organizer.start(line);
  await locking.waitFor(/waiting for drand quicknet, about \d+ more minutes/);
  assert.doesNotMatch((await locking.stop()).log, /^! /m);
  await backdateDraw(market.chain.anvil);

  const { jobId, recomputed } = JSON.parse((await runCleanly(organizer, line)).stdout);
  assert.equal(recomputed, false);

  await runCleanly(organizer, `job certify ${jobId} --show everything --out draw.json`);
  const check = `check draw.json ${await market.addStranger()}`;
  const providers = market.providers.map(({ address }) => address).join(" ");
  const required = `--rules ${rules} --set winners=2 --not-before ${BEFORE_COMMITMENT} --provider ${providers}`;
  const { stdout } = await runCleanly(organizer, `${check} --again ${required}`);
  assert.match(stdout, /^Accepted by .* as the result of Fair draw \d+\.\d+\. Account /m);
  assert.match(stdout, new RegExp(`round ${ROUND.round} of drand quicknet`));

  await organizer.fail(
    `${check} --rules ${rules} --not-before ${AFTER_COMMITMENT}`,
    /CERTIFICATE_REFUSED.*locked before the time/,
  );
}
