// What is decided before the first transaction. Every way to run a program has to give the same verdict.
import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { deployDrawRegistry } from "@quorate/sdk/internal/draws";
import { PRICE, temporaryFolder } from "../sdk/fixture.ts";
import { type RelayMarket, startRelayMarket } from "../sdk/relay-market.ts";
import { type Call, FRONT_ENDS } from "./front-ends.ts";

type Name = keyof typeof FRONT_ENDS;

type Scenario = {
  /** A call that finishes first. */
  readonly earlier?: Call;
  readonly call: Call;
  /** How it ends, for each front end that can make the call. */
  readonly ends: Partial<Record<Name, string>>;
  readonly sends?: true;
};

const everywhere = (end: string) => ({ job: end, batch: end, series: end, "command line": end });
const whereListsLock = (end: string) => ({ job: end, "command line": end });
const REUSED = { job: "RUN_ID_REUSED", batch: "BATCH_CHANGED" };
const LARGE = "print(new Uint8Array(300e6).length)";

const SCENARIOS: Readonly<Record<string, Scenario>> = {
  "a seed that doesn't match its source": {
    call: { draw: { seed: "3f9a17c2".repeat(8), from: 'block 2, for the draw "May"' } },
    ends: everywhere("DRAW_REFUSED"),
  },
  "a quorum of 4 of 3": { call: { quorum: 4 }, ends: everywhere("INVALID_REQUEST_QUORUM") },
  "a total below the first panel": { call: { maxTotal: "1" }, ends: everywhere("BUDGET_TOO_LOW") },
  "a draw with a quorum of 4 of 3": { call: { draw: {}, quorum: 4 }, ends: whereListsLock("INVALID_REQUEST_QUORUM") },
  "a draw above its total": { call: { draw: {}, maxTotal: "1" }, ends: whereListsLock("BUDGET_TOO_LOW") },
  "a draw without the funds": { call: { draw: {}, price: 100 }, ends: whereListsLock("FUNDS_MISSING, retryable") },
  "a draw under a used id": { earlier: { id: "a" }, call: { id: "a", draw: {} }, ends: { job: "RUN_ID_REUSED" } },
  "a private id, repeated as public": { earlier: { id: "a" }, call: { id: "a", public: true }, ends: REUSED },
  "a public id, repeated as private": { earlier: { id: "a", public: true }, call: { id: "a" }, ends: REUSED },
  "a program that needs 300 MB": { call: { script: LARGE }, ends: everywhere("300000000"), sends: true },
  "a repeated id whose limits were raised": {
    earlier: { id: "a", script: LARGE },
    call: { id: "a", script: LARGE },
    ends: { job: "300000000", batch: "300000000" },
  },
};

let market: RelayMarket;
before(async () => {
  market = await startRelayMarket({ funds: 100n * PRICE });
  await deployDrawRegistry(market.chain.client(0));
});
after(() => market.stop());

for (const [title, { earlier, call, ends, sends = false }] of Object.entries(SCENARIOS)) {
  describe(title, () => {
    for (const [name, end] of Object.entries(ends)) {
      it(`through a ${name}`, async (t) => {
        const countSent = () => market.chain.public.getTransactionCount(market.chain.account(1));
        const caller = await FRONT_ENDS[name as Name](market, await temporaryFolder(t));
        if (earlier !== undefined) assert.match(await caller(earlier), /^\d+$/);

        const sent = await countSent();
        assert.deepEqual({ end: await caller(call), sends: (await countSent()) > sent }, { end, sends });
      });
    }
  });
}
