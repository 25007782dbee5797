import assert from "node:assert/strict";
import { it } from "node:test";
import type { JobWishes } from "@quorate/sdk";
import { panelOf, spareWords } from "./panel.ts";
import type { Company } from "./supply.ts";

const company = (name: string, price: bigint | undefined): Company => ({ provider: `0x${name}`, name, price });
const [dune, aurora, borealis, cirrus] = [
  company("Dune", 800n),
  company("Aurora", 1000n),
  company("Borealis", 1100n),
  company("Cirrus", 1200n),
];
const terms = { seats: 3, spares: 1, standbyBps: 500, carrierFee: 70n, priceCeiling: 1400n };
const wishes: JobWishes = { token: `0x${"1".repeat(40)}`, ...terms };

it("the price is the sum of what the chosen providers ask and the fee, and the contract holds the dearest for each", () => {
  assert.equal(panelOf([dune, aurora], wishes), undefined);
  const panel = panelOf([borealis, dune, aurora], wishes);
  const cost = {
    seats: [800n, 1000n, 1100n],
    standby: 0n,
    shadows: 0n,
    settlementFee: 70n,
    total: 2970n,
    escrow: 3370n,
  };
  assert.deepEqual(panel, { seats: [dune, aurora, borealis], spares: [], others: [], cost });
  assert.deepEqual(panel && spareWords(panel, wishes), []);
  assert.equal(panelOf([borealis, dune, company("Ember", undefined)], wishes)?.cost, undefined);
});

it("a fourth provider stands by and is paid for that, and a fifth only comes in for another", () => {
  const panel = panelOf([cirrus, borealis, dune, aurora, company("Zephyr", 1300n)], wishes);
  assert.deepEqual([panel?.cost?.standby, panel?.cost?.total, panel?.cost?.escrow], [60n, 3030n, 3730n]);
  assert.deepEqual(panel && spareWords(panel, wishes), [
    "The 3 cheapest check it.",
    "Cirrus stands by, in case one is late. It can read your data too, and gets 5% of its price for waiting.",
    "Zephyr only comes in if another doesn't answer.",
  ]);
});
