import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import type { Hex } from "@quorate/core/internal";
import { buildRequest, buildSignedOffer, testAddress, testHash } from "@quorate/testkit";
import type { RelayClient } from "@quorate/wire";
import { parseTrustPolicy, type TrustPolicy } from "../../../market/trust/policy.ts";
import { selectOffers } from "../../../market/trust/select-offers.ts";
import type { Requester } from "../create-requester.ts";
import type { ReceivedOffer } from "./examine-offer.ts";
import { type GatherOffersOptions, gatherOffers } from "./gather-offers.ts";

const jobId = testHash(1);

function makeOffer(index: number, price: bigint): ReceivedOffer {
  const provider = testAddress(index);
  return {
    kind: "offer",
    sender: provider,
    agent: provider,
    offer: buildSignedOffer({ provider, price, signature: testHash(index) }),
    faults: [],
    facts: { free: 1n, onProbation: false },
    judgement: { accepted: true, reasons: [], roles: 7, organization: provider, onAllowList: true },
  };
}

/** A requester whose offers arrive at these times. Collection ends when its signal aborts. */
function createFakeRequester(
  arrivals: readonly { readonly afterMs: number; readonly offer: ReceivedOffer }[],
  spares = 0,
): Requester {
  return {
    async *collectOffers(_jobId: Hex, { signal }: { signal: AbortSignal }) {
      const ended = new Promise<"ended">((resolve) => signal.addEventListener("abort", () => resolve("ended")));
      for (const { afterMs, offer } of arrivals) {
        const arrived = new Promise<"arrived">((resolve) => setTimeout(() => resolve("arrived"), afterMs));
        if ((await Promise.race([ended, arrived])) === "ended") return;
        yield offer;
      }
      await ended;
    },
    selectOffers: async (_jobId: Hex, received: readonly ReceivedOffer[]) =>
      selectOffers({
        jobId,
        request: buildRequest({ spares }),
        policy: { onePlacePerOrganization: true },
        offers: received.filter((item) => item.kind === "offer"),
      }),
  } as unknown as Requester;
}

function createFakeRelays(online: readonly number[] = []): RelayClient {
  const records = online.map((index) => ({ profile: { provider: testAddress(index) }, presence: { expiry: 2 ** 40 } }));
  return { listProfiles: async () => records, listTerms: async () => [] } as unknown as RelayClient;
}

/** Collects under a trust policy, on a clock that runs as fast as it can. */
async function collectAll(
  t: TestContext,
  policy: Pick<TrustPolicy, "accept"> & Partial<TrustPolicy>,
  arrivals: Parameters<typeof createFakeRequester>[0],
  options: GatherOffersOptions = {},
  online?: readonly number[],
): ReturnType<typeof gatherOffers> {
  const client = {
    requester: createFakeRequester(arrivals, online ? 1 : 0),
    relays: createFakeRelays(online),
    trustPolicy: parseTrustPolicy({ version: 1, ...policy }),
  };
  t.mock.timers.enable({ apis: ["setTimeout"] });
  let isOver = false;
  const collecting = gatherOffers(client, jobId, options).finally(() => {
    isOver = true;
  });
  while (!isOver) {
    t.mock.timers.tick(100);
    await new Promise((resolve) => setImmediate(resolve));
  }
  return collecting;
}

test("keeps waiting for cheaper offers only while offers keep arriving", async (t) => {
  const result = await collectAll(t, { accept: "anyone" }, [
    { afterMs: 0, offer: makeOffer(1, 270n) },
    { afterMs: 500, offer: makeOffer(2, 100n) },
    { afterMs: 500, offer: makeOffer(3, 100n) },
    { afterMs: 1_500, offer: makeOffer(4, 50n) },
    { afterMs: 5_000, offer: makeOffer(5, 10n) },
  ]);
  assert.deepEqual(
    result.selection.chosen.map(({ offer }) => offer.price),
    [50n, 100n, 100n],
  );
  assert.equal(result.received.length, 4, "the fifth offer came after two quiet seconds");
});

test("stops waiting once everyone on the allow list has answered", async (t) => {
  const allow = [1, 2].map((index) => ({ provider: testAddress(index) }));
  const { received, selection } = await collectAll(t, { accept: "allow-list", allow }, [
    { afterMs: 0, offer: makeOffer(1, 270n) },
    { afterMs: 9_000, offer: makeOffer(2, 100n) },
    { afterMs: 9_000, offer: makeOffer(3, 100n) },
  ]);
  assert.equal(received.length, 2);
  assert.equal(selection.complete, false);
});

test("waitForUntrusted also reports an offer that arrives after the last trusted one", async (t) => {
  const policy = { accept: "allow-list", allow: [{ provider: testAddress(1) }] } as const;
  const arrivals = [
    { afterMs: 0, offer: makeOffer(1, 270n) },
    { afterMs: 500, offer: makeOffer(2, 100n) },
    { afterMs: 9_000, offer: makeOffer(3, 100n) },
  ];
  const { received } = await collectAll(t, policy, arrivals, { waitForUntrusted: true });
  assert.deepEqual(
    received.map(({ sender }) => sender),
    [testAddress(1), testAddress(2)],
  );
});

for (const [title, online, expected] of [
  ["doesn't wait for a spare once every online provider has offered", [1, 2, 3], 3],
  ["waits for a spare that is online", [1, 2, 3, 4], 4],
  ["waits for a spare if the relays don't know all who offered", [1, 2], 4],
] as const) {
  test(title, async (t) => {
    const arrivals = [0, 0, 0, 9_000].map((afterMs, index) => ({ afterMs, offer: makeOffer(index + 1, 100n) }));
    const { selection } = await collectAll(t, { accept: "anyone" }, arrivals, {}, online);
    assert.equal(selection.chosen.length, expected);
  });
}
