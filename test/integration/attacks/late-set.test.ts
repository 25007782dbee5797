// Both seats belong to the requester. They collect a shadow's signature, and place the set when it hurts most.
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import {
  commitmentOf,
  commitmentSetTypes,
  deriveResultKey,
  Flag,
  type Hex,
  hashTerms,
  Outcome,
  packSetSignature,
  resultHashOf,
  typedDomain,
  Verdict,
  ZERO_HASH,
} from "@quorate/core/internal";
import { testHash, until } from "@quorate/testkit";
import { type EnvelopeBodies, type EnvelopeDraft, type EnvelopeKind, signEnvelope } from "@quorate/wire/internal";
import { startLocalAgent, testSandbox } from "../agent/in-process.ts";
import { TestMarket } from "../agent/market.ts";

const FUNDS = 100_000_000n;
const PRICE = 900_000n;
const COMMIT_WINDOW = 7_200;
const REVEAL_WINDOW = 1_200;
const WAIT = { timeoutMs: 120_000, everyMs: 200 };

/** Opens the job and proposes a set with the shadow's vote. `beforeVote` runs while the shadow computes. */
async function proposeSet(stack: AsyncDisposableStack, beforeVote?: (market: TestMarket, shadow: Hex) => unknown) {
  const market = stack.use(await TestMarket.start());
  const seats = [await market.provider(), await market.provider()];
  const shadow = await market.provider();
  const { address } = shadow.account;
  const dataDir = join(market.dir, "shadow");
  const run: typeof testSandbox.run = async (...args) => {
    await beforeVote?.(market, address);
    return testSandbox.run(...args);
  };
  stack.use(startLocalAgent(market, shadow, { dataDir, sandbox: { ...testSandbox, run } }));
  const windows = { commitWindow: COMMIT_WINDOW, revealWindow: REVEAL_WINDOW };
  const job = await market.request({ ...windows, seats: 2, quorum: 2, shadows: 1, flags: Flag.SetVotes });
  const { jobId } = job;
  for (const seat of seats) await market.offerByHand(job, seat);
  await market.open(job, [...seats, shadow]);
  const { terms } = (await market.facts(jobId)) ?? assert.fail("the job isn't open");

  const resultHash = resultHashOf(deriveResultKey(job.packageKey, jobId), Buffer.from("42\n"));
  const openings = seats.map((_, place) => ({ place, outcome: Outcome.Ok, resultHash, salt: testHash(place + 1) }));
  const shadowVote = await until(async () => (await market.listVotes(jobId, address, [dataDir]))[0] as Hex, WAIT);
  const commitments = seats
    .map(({ account }, place) =>
      commitmentOf(
        { jobId, provider: account.address, outcome: Outcome.Ok, resultHash, salt: testHash(place + 1) },
        market.domain,
      ),
    )
    .concat(shadowVote);
  const signatures: Hex[] = [];
  for (const [place, { account }] of seats.entries()) {
    const publish = async <K extends EnvelopeKind>(kind: K, body: EnvelopeBodies[K]): Promise<void> => {
      const createdAt = Math.floor(Date.now() / 1000);
      const draft = { kind, topic: jobId, body, createdAt, expiry: createdAt + 600 } as EnvelopeDraft<K>;
      await market.relays.publish((await signEnvelope(draft, account, market.domain)) as never);
    };
    const signature = await account.signTypedData({
      domain: typedDomain(market.domain),
      types: commitmentSetTypes,
      primaryType: "CommitmentSet",
      message: { jobId, termsHash: hashTerms(terms), commitments },
    });
    signatures.push(signature);
    await publish("set-commitment", { provider: account.address, place, commitment: commitments[place] as Hex });
    // The second seat keeps its signature to itself, so that nobody else can place the set.
    if (place === 0) await publish("set-signature", { provider: account.address, place, commitments, signature });
  }

  const getPlaced = async () => (await market.facts(jobId))?.commitments ?? [];
  return {
    market,
    jobId,
    address,
    async skip(seconds: number): Promise<void> {
      await market.anvil.rpc("evm_increaseTime", seconds);
      await market.anvil.mine();
    },
    async findShadowSignature(): Promise<Hex | undefined> {
      const envelopes = await market.relays.list(jobId);
      return envelopes.flatMap(({ kind, body }) =>
        kind === "set-signature" && body.place === 2 ? [body.signature] : [],
      )[0];
    },
    async commitSeats(): Promise<void> {
      for (const [place, { account }] of seats.entries())
        await market.send(account, "commit", [jobId, terms, place, commitments[place]]);
    },
    async revealSeats(): Promise<void> {
      await market.send(market.requester, "reveal", [jobId, terms, await getPlaced(), openings]);
    },
    /** Places the set with the seats open and the shadow closed. */
    async placeSet(shadowSignature: Hex): Promise<void> {
      const all = [...signatures, shadowSignature].map(packSetSignature);
      const closed = [ZERO_HASH, ZERO_HASH, shadowVote];
      await market.send(market.requester, "revealSet", [jobId, terms, await getPlaced(), closed, openings, all]);
    },
  };
}

test("a shadow whose commitment misses the first quarter signs no set, and keeps its bond", async () => {
  await using stack = new AsyncDisposableStack();
  // Without gas its commitment can't land.
  const attack = await proposeSet(stack, (market, shadow) => market.anvil.rpc("anvil_setBalance", shadow, "0x0"));
  const { market } = attack;
  await attack.skip(COMMIT_WINDOW / 4);
  const proposedAt = await market.now();
  await until(async () => (await market.now()) >= proposedAt + 5, { ...WAIT, what: "five blocks in which to sign" });
  await attack.commitSeats();
  assert.equal(await attack.findShadowSignature(), undefined);
  await attack.revealSeats();
  const { settled } = await market.settled(attack.jobId);
  assert.deepEqual([settled.results[2]?.verdict, settled.burnt], [Verdict.None, 0n]);
  assert.deepEqual(await market.balance(attack.address), { free: FUNDS, locked: 0n });
});

test("a shadow that signed has committed before, so it's paid although the set comes during revealing", async () => {
  await using stack = new AsyncDisposableStack();
  const attack = await proposeSet(stack);
  const { market } = attack;
  const signature = await until(attack.findShadowSignature, { ...WAIT, what: "the shadow's signature" });
  assert.deepEqual((await market.facts(attack.jobId))?.committed, [2]);
  await attack.commitSeats();
  // Any later, and the shadow's own reveal would shut the set out.
  await attack.skip(REVEAL_WINDOW / 4);
  await attack.placeSet(signature);
  await attack.skip(REVEAL_WINDOW / 4);
  const { settled, bySet } = await market.settled(attack.jobId);
  assert.deepEqual([bySet, settled.results[2]?.verdict, settled.burnt], [true, Verdict.Aligned, 0n]);
  const { free, locked } = await market.balance(attack.address);
  assert.ok(locked === 0n && free >= FUNDS + PRICE);
});
