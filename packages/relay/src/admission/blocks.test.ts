import assert from "node:assert/strict";
import { test } from "node:test";
import { Ledger } from "../store/quotas.ts";
import { buildQuotas, fill } from "../testing/quotas.ts";
import { admitBlock, admitLink, keepsPlace, type Uploader } from "./blocks.ts";
import type { Quotas } from "./capacity.ts";

const stranger: Uploader = { source: "a", isTrusted: false, isResult: false };
const member = { ...stranger, isTrusted: true };
const withResult = (uploader: Uploader) => ({ ...uploader, isResult: true });

/** Lets each uploader in turn send blocks of ten bytes to one relay, until it's refused. */
function fillInTurn(quotas: Quotas, ...uploaders: Uploader[]): string[] {
  const ledger = new Ledger([]);
  return uploaders.map((uploader) => fill(() => admitBlock(uploader, 10, ledger, quotas)));
}

test("a relay refuses packages first, then untrusted providers' results, and trusted ones last", () => {
  assert.deepEqual(
    fillInTurn(buildQuotas({ blockBytes: 200 }), member, stranger, withResult(stranger), withResult(member)),
    [18, 0, 1, 1].map((count) => `${count} RELAY_FULL limits.blockBytes`),
  );
});

test("trusted uploaders and others have their own room, whose last tenth is for results", () => {
  assert.deepEqual(
    fillInTurn(buildQuotas({ blockBytes: 100 }, { blockBytes: 1_000 }), stranger, withResult(stranger), member),
    ["9 RELAY_FULL limits.blockBytes", "1 RELAY_FULL limits.blockBytes", "80 RELAY_FULL trustedLimits.blockBytes"],
  );
  assert.deepEqual(
    fillInTurn(buildQuotas({ blockBytes: 1_000 }, { blockBytes: 100 }), member, withResult(member), stranger),
    [
      "9 RELAY_FULL trustedLimits.blockBytes",
      "1 RELAY_FULL trustedLimits.blockBytes",
      "80 RELAY_FULL limits.blockBytes",
    ],
  );
});

test("an address gets a share of the blocks, unless the uploader is trusted", () => {
  const quotas = buildQuotas({ blockBytes: 200, sourceShare: 25 });
  assert.deepEqual(fillInTurn(quotas, stranger, member), [
    "5 SOURCE_QUOTA_EXCEEDED limits.sourceShare",
    "13 RELAY_FULL limits.blockBytes",
  ]);
});

test("the end of the disk is for results, and its last bytes for trusted ones", () => {
  const withRoom = (other: number): Quotas => ({
    ...buildQuotas(),
    getDiskRoom: (priority) => (priority === "other" ? other : 0),
  });
  const uploaders = [member, withResult(stranger), withResult(member)];

  assert.deepEqual(fillInTurn(withRoom(1), ...uploaders), ["0 RELAY_FULL disk", "no limit", "no limit"]);
  assert.deepEqual(fillInTurn(withRoom(0), ...uploaders), ["0 RELAY_FULL disk", "0 RELAY_FULL disk", "no limit"]);
  assert.equal(
    fill(() => admitLink("paid-links", member, 10, new Ledger([]), withRoom(1))),
    "0 RELAY_FULL disk",
  );
});

test("each pool of links has its own limit, of which an address gets a share", () => {
  const ledger = new Ledger([]);
  const fillPool = (pool: "links" | "paid-links", sourceShare: number) =>
    fill(() => admitLink(pool, stranger, 10, ledger, buildQuotas({ linkBytes: 80, blockBytes: 1, sourceShare })));

  assert.equal(fillPool("links", 100), "8 RELAY_FULL limits.linkBytes");
  assert.equal(fillPool("paid-links", 25), "2 SOURCE_QUOTA_EXCEEDED limits.sourceShare");
});

test("a job's block is admitted anew when a stranger extends a trusted one", () => {
  const keeps = (is_trusted: boolean, uploader: Uploader) =>
    keepsPlace({ pool: null, expiry: 9, is_trusted }, { pool: null, expiry: 9 }, uploader);
  assert.deepEqual([keeps(true, stranger), keeps(true, member), keeps(false, stranger)], [false, true, true]);
});

test("a link's block changes its pool only to be kept longer", () => {
  const stored = { pool: "links", expiry: 9, is_trusted: false } as const;
  const wanted = [
    { pool: "paid-links", expiry: 9 },
    { pool: "paid-links", expiry: 10 },
    { pool: "links", expiry: 10 },
  ] as const;
  assert.deepEqual(
    wanted.map((place) => keepsPlace(stored, place, stranger)),
    [true, false, true],
  );
});
