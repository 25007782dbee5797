import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { type Request, Role } from "@quorate/core/internal";
import { parseTrustPolicy, type ReceivedOffer } from "@quorate/sdk/internal/steps";
import { addOffer, type GoodOffer, getOffersState } from "./offers.ts";

const jobId = `0x${"0a".repeat(32)}` as const;
const account = (digit: number) => `0x${String(digit).repeat(40)}` as const;
const request = { seats: 2, spares: 1, shadows: 0, flags: 0, bond: 5n, requester: account(9) } as Request;
const offer = (digit: number, price: bigint): ReceivedOffer => ({
  kind: "offer",
  sender: account(digit),
  agent: account(digit),
  offer: {
    provider: account(digit),
    price,
    encryptionKey: jobId,
    roles: Role.Seat | Role.Spare,
    expiry: 1_000,
    signature: `0x0${digit}`,
    keyWrap: "0x",
  },
  faults: [],
  facts: { free: 10n, onProbation: false },
  judgement: { accepted: false, reasons: [], roles: 0, organization: "", onAllowList: false },
});
const received = [offer(1, 40n), offer(2, 20n), offer(3, 30n), offer(4, 10n)];
const trusting = (...digits: number[]) =>
  parseTrustPolicy({ version: 1, allow: digits.map((digit) => ({ provider: account(digit) })) });
const getState = (policy: ReturnType<typeof trusting>, now = 500) =>
  getOffersState({ jobId, request, policy, history: new Map(), received, now });

describe("offers", () => {
  it("are judged by the current policy, not the one they arrived under", () => {
    const nobody = getState(trusting());
    assert.equal(nobody.selection.complete, false);
    assert.ok(nobody.rows.every(({ role }) => role === undefined));
    const some = getState(trusting(1, 2, 3));
    assert.equal(some.selection.complete, true);
    assert.deepEqual(
      some.rows.map(
        ({
          received: {
            offer: { provider },
          },
          role,
        }) => [provider, role],
      ),
      [
        [account(2), "seat"],
        [account(3), "seat"],
        [account(1), "spare"],
        [account(4), undefined],
      ],
    );
  });

  it("that are trusted but not needed are distinguished from refused ones", () => {
    const all = getState(trusting(1, 2, 3, 4));
    const last = all.rows.at(-1);
    assert.equal(last?.isPassedOver, true);
    assert.match(last?.reasons.join() ?? "", /went to a better offer/);
    assert.match(getState(trusting(1)).rows.at(-1)?.reasons.join() ?? "", /not on the allow list/);
  });

  it("can't be selected once they expire", () => {
    assert.equal(getState(trusting(1, 2, 3), 1_000).selection.complete, false);
  });

  it("have one row per provider: its newest, and never a forgery in its place", () => {
    const first = offer(1, 40n) as GoodOffer;
    const renewed: GoodOffer = { ...first, offer: { ...first.offer, price: 45n, expiry: 2_000, signature: "0xaa" } };
    const forged: GoodOffer = { ...first, offer: { ...first.offer, expiry: 3_000 }, faults: ["BadSignature"] };

    for (const policy of [trusting(1), trusting()]) {
      const input = { jobId, request, policy, history: new Map(), received: [renewed, first, forged], now: 500 };
      assert.deepEqual(
        getOffersState(input).rows.map((row) => row.received.offer),
        [renewed.offer],
      );
    }
  });

  it("are listed once, however often they arrive", () => {
    const once = addOffer([], offer(1, 40n));
    assert.equal(addOffer(once, offer(1, 40n)), once);
    const bad: ReceivedOffer = { kind: "unusable", sender: account(1), code: "X", reason: "y" };
    assert.equal(addOffer(addOffer(once, bad), bad).length, 2);
  });
});
