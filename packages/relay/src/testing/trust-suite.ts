// What trusted senders get, and what a relay refuses first as it fills up. Every storage must pass these too.
import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { type Address, type Block, blocksOf, type QuorateError } from "@quorate/core/internal";
import { testDomain, testHash } from "@quorate/testkit";
import {
  createRelayClient,
  encodeProfile,
  type PutBlockOptions,
  signAgentProfile,
  signEnvelope,
  signProfile,
} from "@quorate/wire/internal";
import type { PrivateKeyAccount } from "viem/accounts";
import { call, key, message, metric, nowS, post, type World, type Worlds } from "./world.ts";

const [member, agent, stranger] = [key(30), key(31), key(32)];
const getMembers = (): Address[] => [member.address];

/** What the quotas count for each block of {@link upload}. */
const BLOCK_BYTES = 5_000;

let nonce = 0;

/** Posts to a new topic each time until it's refused. Returns how many were stored, and the refusal. */
async function fill({ relay }: World, signer: PrivateKeyAccount, kind?: "offer"): Promise<[number, string]> {
  for (let stored = 0; ; stored++) {
    const draft = { topic: testHash(0x9000 + nonce++), createdAt: nowS, expiry: nowS + 600 };
    const envelope = await (kind === undefined
      ? message({ ...draft, body: { reason: "again" } }, signer)
      : signEnvelope({ ...draft, kind, body: { sealed: "AAAA" } }, signer, testDomain));

    const { code, json } = await post(relay.url, envelope);
    if (code !== undefined) return [stored, `${code} ${/\w*imits\.\w+/.exec(JSON.stringify(json))}`];
  }
}

function createBlock(): Block {
  return blocksOf(new TextEncoder().encode(String(nonce++).padEnd(BLOCK_BYTES - 4_096)))[0] as Block;
}

async function upload(
  { relay, clock }: World,
  uploader: PutBlockOptions["uploader"],
  { cid, bytes }: Block = createBlock(),
): Promise<string> {
  const client = createRelayClient({ urls: [relay.url], domain: testDomain, clock, attempts: 1 });
  return await client.putBlock(cid, bytes, { uploader }).then(
    () => "ok",
    (error: QuorateError) => String(error.details?.codes),
  );
}

/** Uploads new blocks until one is refused, and returns how many were stored. */
async function fillBlocks(world: World, uploader?: PutBlockOptions["uploader"]): Promise<number> {
  let stored = 0;
  while ((await upload(world, uploader)) === "ok") stored++;
  return stored;
}

/** The quotas that a relay reports as used up for a sender. */
async function listUsedUp({ relay, clock }: World, { address }: PrivateKeyAccount): Promise<string[]> {
  const [state] = await createRelayClient({ urls: [relay.url], domain: testDomain, clock }).status({ sender: address });
  return Object.entries(state?.info?.usage ?? {}).flatMap(([quota, ratio]) => (ratio === 1 ? [quota] : []));
}

async function nameAgent({ relay }: World, provider: PrivateKeyAccount, { address }: PrivateKeyAccount): Promise<void> {
  const body = { name: "Quorum Labs", agents: [address], engines: [], endpoints: [] };
  const profile = await signProfile({ body, createdAt: nowS, expiry: nowS + 900 }, provider, testDomain);
  assert.equal((await call(relay.url, "PUT", `/v1/profiles/${provider.address}`, encodeProfile(profile))).status, 201);
}

/** Defines the tests. Call it in a suite. */
export function testTrust(start: Worlds["world"]): void {
  describe("trusted senders", () => {
    it("are a market's members and their agents, for as long as they're admitted", async () => {
      let members: Address[] = [];
      const trustedLimits = { messagesPerSender: 4 };
      const world = await start({ messagesPerSender: 1 }, { trustedLimits, getMembers: () => members });
      await nameAgent(world, member, agent);
      await nameAgent(world, key(33), stranger);

      members = [member.address];
      for (const signer of [member, agent])
        assert.deepEqual(await fill(world, signer), [4, "SENDER_QUOTA_EXCEEDED trustedLimits.messagesPerSender"]);
      assert.deepEqual(await fill(world, stranger), [1, "SENDER_QUOTA_EXCEEDED limits.messagesPerSender"]);

      members = [];
      assert.equal((await fill(world, agent))[0], 1, "its earlier messages don't keep it from finishing a job");
    });

    it("include an agent that signed its member's profile, while it renews that", async () => {
      let checks = 0;
      const confirmAgent = async () => ++checks === 1;
      const trustedLimits = { messagesPerSender: 4 };
      const world = await start({ messagesPerSender: 1 }, { trustedLimits, getMembers, confirmAgent });
      const put = async (signer: PrivateKeyAccount, createdAt: number): Promise<string | undefined> => {
        const body = { name: "Quorum Labs", engines: [], endpoints: [] };
        const profile = await signAgentProfile({ provider: member.address, body, createdAt }, signer, testDomain);
        return (await call(world.relay.url, "PUT", `/v1/profiles/${member.address}`, encodeProfile(profile))).code;
      };
      assert.equal(await put(agent, nowS - 3_590), undefined);
      for (let attempt = 1; attempt < 10; attempt++) assert.equal(await put(stranger, nowS), "BAD_SIGNATURE");
      assert.deepEqual([await put(stranger, nowS), checks], ["RATE_LIMITED", 10]);

      const get = (query: string) => call(world.relay.url, "GET", `/v1/profiles/${member.address}${query}`);
      assert.equal((await get("?signer=any")).status, 200);
      assert.equal((await get("")).code, "INVALID_QUERY", "a client that can't check it is told to upgrade");

      assert.deepEqual(await fill(world, agent), [4, "SENDER_QUOTA_EXCEEDED trustedLimits.messagesPerSender"]);
      world.clock.advance(10_000);
      assert.deepEqual(await fill(world, agent), [1, "SENDER_QUOTA_EXCEEDED limits.messagesPerSender"]);
    });

    it("are limited in bytes, like everybody else", async () => {
      const world = await start({ bytesPerSender: 500 }, { trustedLimits: { bytesPerSender: 1_000 }, getMembers });
      assert.deepEqual(await fill(world, stranger), [1, "SENDER_QUOTA_EXCEEDED limits.bytesPerSender"]);
      assert.deepEqual(await fill(world, member), [2, "SENDER_QUOTA_EXCEEDED trustedLimits.bytesPerSender"]);
    });

    it("neither take from the others' room nor add to it", async () => {
      const limits = { messages: 2, blockBytes: 2 * BLOCK_BYTES, sourceShare: 100 };
      const trustedLimits = { messages: 100, messagesPerSender: 4, blockBytes: 100 * BLOCK_BYTES };
      const world = await start(limits, { trustedLimits, getMembers });
      await fill(world, member);
      for (const _ of [1, 2, 3]) assert.equal(await upload(world, { signer: member, purpose: "package" }), "ok");

      assert.deepEqual(await fill(world, stranger), [2, "RELAY_FULL limits.messages"]);
      assert.equal(await fillBlocks(world, { signer: stranger, purpose: "result" }), 2);
      assert.equal(await metric(world.relay.url, 'held{what="messages"}'), 6);
      assert.equal(await metric(world.relay.url, 'held{what="blocks"}'), 5);
    });

    it("don't pay for a block that somebody else keeps alive", async () => {
      const limits = { blockBytes: 1.5 * BLOCK_BYTES, sourceShare: 100 };
      const world = await start(limits, { trustedLimits: { blockBytes: 100 * BLOCK_BYTES }, getMembers });
      const [first, second] = [createBlock(), createBlock()];
      for (const block of [first, second]) await upload(world, { signer: member, purpose: "package" }, block);

      assert.equal(await upload(world, undefined, first), "ok");
      assert.equal(await upload(world, undefined, second), "RELAY_FULL");
      assert.equal(await metric(world.relay.url, 'held{what="blocks"}'), 2);
    });
  });

  describe("a relay that fills up", () => {
    it("refuses offers first, then untrusted senders' votes, and trusted ones last", async () => {
      const world = await start({ messages: 14, sourceShare: 100 }, { getMembers });
      await nameAgent(world, key(33), stranger);

      assert.deepEqual(await fill(world, member, "offer"), [19, "RELAY_FULL limits.messages"]);
      assert.deepEqual(await listUsedUp(world, member), ["limits.messages"]);
      assert.equal(await metric(world.relay.url, 'quota_used_ratio{quota="limits.messages"}'), 1);
      assert.equal((await fill(world, stranger, "offer"))[0], 0);
      assert.equal((await fill(world, stranger))[0], 1);
      assert.equal((await fill(world, member))[0], 1);
    });

    it("keeps the end of the lower limits for votes and results too, and names the one that is used up", async () => {
      const low = { messages: 8, blockBytes: 10 * BLOCK_BYTES };
      const high = { messages: 100, blockBytes: 100 * BLOCK_BYTES };

      for (const [signer, name, limits, trustedLimits] of [
        [stranger, "limits", low, high],
        [member, "trustedLimits", high, low],
      ] as const) {
        const world = await start({ ...limits, sourceShare: 100 }, { trustedLimits, getMembers });
        await nameAgent(world, key(33), stranger);

        assert.deepEqual(await fill(world, signer, "offer"), [11, `RELAY_FULL ${name}.messages`]);
        assert.equal(await fillBlocks(world, { signer, purpose: "package" }), 9);
        const usedUp = (await listUsedUp(world, signer)).filter((quota) => quota !== "limits.sourceShare");
        assert.deepEqual(usedUp, [`${name}.messages`, `${name}.blockBytes`]);

        assert.equal((await fill(world, signer))[0], 1);
        assert.equal(await fillBlocks(world, { signer, purpose: "result" }), 1);
      }
    });

    it("refuses a sender's offers before its votes", async () => {
      const world = await start({ messagesPerSender: 10 });
      assert.equal((await fill(world, stranger, "offer"))[0], 9);
      assert.deepEqual(await listUsedUp(world, stranger), ["limits.messagesPerSender"]);
      assert.deepEqual(await listUsedUp(world, member), []);
      assert.equal((await fill(world, stranger))[0], 1);
    });
  });
}
