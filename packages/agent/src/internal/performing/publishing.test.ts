import assert from "node:assert/strict";
import { test } from "node:test";
import {
  commitmentSetTypes,
  Flag,
  generateEncryptionKeyPair,
  hashTerms,
  openSealed,
  sealAad,
  typedDomain,
  utf8,
} from "@quorate/core/internal";
import { testDomain } from "@quorate/testkit";
import type { Envelope } from "@quorate/wire";
import { AGENT_KEY, TestPerformer } from "../../testing/performer.ts";
import { fakeReader } from "../../testing/ports.ts";
import { CONFIRMATIONS } from "../../testing/test-agent.ts";
import { World } from "../../testing/world.ts";
import type { ChainReader } from "../runtime/chain-reader.ts";
import type { PerformPorts } from "./perform-ports.ts";

const PEER = 1;

/** An agent in an open job with set votes. */
async function setUp(getValidUntil: (world: World, block: number | undefined) => number = () => 0): Promise<{
  readonly world: World;
  readonly subject: TestPerformer;
  /** Follows the job's topic until this message is checked. Returns the types of what the reducer got. */
  follow(kind: Envelope["kind"], body: object): Promise<readonly string[]>;
}> {
  const world = new World({ flags: Flag.SetVotes });
  const inbox: object[] = [];
  const dispatched: string[] = [];
  const subscribe = async function* () {
    yield* inbox;
    subject.stop.abort();
  };
  const authorization: ChainReader["authorization"] = async (_provider, _agent, _token, block) => ({
    maxBond: 1n,
    minCommitWindow: 0,
    validUntil: getValidUntil(world, block),
  });
  const subject = await new TestPerformer(world, {
    relays: { subscribe } as unknown as PerformPorts["relays"],
    reader: fakeReader({ authorization }),
    dispatch: ({ type }) => void dispatched.push(type),
  }).open();

  const follow = async (kind: Envelope["kind"], body: object): Promise<readonly string[]> => {
    inbox.push({ kind, body, sender: AGENT_KEY.address });
    await assert.rejects(subject.perform({ type: "follow-messages" }), { name: "AbortError" });
    return dispatched;
  };
  return { world, subject, follow };
}

test("a peer's set commitment counts only if its agent is still authorized at the newest block's time", async () => {
  const takeWith = async (secondsLeft: number): Promise<readonly string[]> => {
    const { world, follow } = await setUp(({ now }) => now + secondsLeft);
    return follow("set-commitment", { place: PEER, commitment: world.commitmentOf(PEER) });
  };

  assert.deepEqual([await takeWith(1), await takeWith(0)], [["peer-set-commitment"], []]);
});

test("a peer's set signature counts only once its agent's authorization has the policy's confirmations", async () => {
  const takeWith = async (depth: number): Promise<readonly string[]> => {
    const { world, follow } = await setUp(({ head, now }, block = head.number) =>
      block >= head.number - depth ? now + 1 : 0,
    );
    const commitments = world.setOf();
    const signature = await AGENT_KEY.signTypedData({
      domain: typedDomain(testDomain),
      types: commitmentSetTypes,
      primaryType: "CommitmentSet",
      message: { jobId: world.jobId, termsHash: hashTerms(world.terms), commitments },
    });
    return follow("set-signature", { place: PEER, commitments, signature });
  };

  assert.deepEqual([await takeWith(CONFIRMATIONS), await takeWith(CONFIRMATIONS - 1)], [["peer-set"], []]);
});

test("a peer's opening counts before anything is on chain only if this agent signed a set with it", async () => {
  const takeWith = async (hasSigned: boolean): Promise<readonly string[]> => {
    const { world, subject, follow } = await setUp();
    const { jobId, now } = world;
    if (hasSigned) subject.agent.record({ kind: "set-fixed", jobId, at: now, commitments: world.setOf() });
    return follow("opening", { opening: world.openingOf(PEER) });
  };

  assert.deepEqual([await takeWith(true), await takeWith(false)], [["peer-opening"], []]);
});

test("a delivered result opens with the request's key, for this job and provider", async () => {
  const { publicKey, privateKey } = generateEncryptionKeyPair();
  const world = new World({ encryptionKey: publicKey });
  const subject = await new TestPerformer(world).open();
  subject.store.saveResult(world.jobId, utf8("42"));

  await subject.perform({ type: "deliver", place: 0 });

  const sealed = Uint8Array.from(Buffer.concat([...subject.relays.blocks.values()]));
  const aad = sealAad({ jobId: world.jobId, provider: world.settings.provider, ...testDomain });
  assert.deepEqual(await openSealed({ privateKey, purpose: "result", aad, sealed }), utf8("42"));
});
