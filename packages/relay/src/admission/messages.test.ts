import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { testHash } from "@quorate/testkit";
import { CANCELLATIONS_TOPIC } from "@quorate/wire/internal";
import { Ledger } from "../store/quotas.ts";
import { buildQuotas, fill } from "../testing/quotas.ts";
import type { Quotas } from "./capacity.ts";
import { admit, type Candidate, isOfTopicOrSender, listUsageKeys, type Standing } from "./messages.ts";

type Message = Partial<Candidate & Standing>;

const JOB = testHash(1);
const NEW_WORK = ["request", "requirements", "offer"] as const;
const member = { isTrusted: true };
const known = { isInProfile: true };

/** Each message has its own topic, sender and address, unless it names them. */
function createRelay(quotas: Quotas) {
  const ledger = new Ledger([]);
  let nonce = 100;

  const post = ({ isTrusted = false, isInProfile = false, isRequester = false, ...given }: Message) => {
    nonce += 1;
    const candidate = {
      topic: testHash(nonce),
      kind: "opening",
      sender: `s${nonce}`,
      source: `a${nonce}`,
      bytes: 10,
      ...given,
    } as const;
    return admit(candidate, { isTrusted, isInProfile, isRequester }, ledger, quotas);
  };
  return { ledger, post, fill: (message: Message) => fill(() => post(message)) };
}

const fillNew = (quotas: Quotas, message: Message) => createRelay(quotas).fill(message);

describe("one sender", () => {
  const sender = "a";

  it("is limited in messages and in bytes, and gets more of both if it's trusted", () => {
    const items = buildQuotas({ messagesPerSender: 3 }, { messagesPerSender: 5 });
    assert.equal(fillNew(items, { sender }), "3 SENDER_QUOTA_EXCEEDED limits.messagesPerSender");
    assert.equal(fillNew(items, { sender, ...member }), "5 SENDER_QUOTA_EXCEEDED trustedLimits.messagesPerSender");

    const bytes = buildQuotas({ bytesPerSender: 30 }, { bytesPerSender: 59 });
    assert.equal(fillNew(bytes, { sender }), "3 SENDER_QUOTA_EXCEEDED limits.bytesPerSender");
    assert.equal(fillNew(bytes, { sender, ...member }), "5 SENDER_QUOTA_EXCEEDED trustedLimits.bytesPerSender");
  });

  it("can't start new work with the last tenth of its quota", () => {
    for (const kind of NEW_WORK) {
      const relay = createRelay(buildQuotas({ messagesPerSender: 10 }));
      assert.equal(relay.fill({ sender, kind, ...member }), "9 SENDER_QUOTA_EXCEEDED limits.messagesPerSender");
      assert.match(relay.fill({ sender, ...member }), /^1 /);
    }
  });

  it("is limited for each kind in a topic, where requests and their cancellations have a limit of their own", () => {
    const quotas = buildQuotas({ perSenderAndTopic: 3, requestsPerSender: 4 }, { requestsPerSender: 5 });
    const count = (message: Message) => fillNew(quotas, { sender, topic: JOB, ...message });

    const cancellation = { kind: "handover", topic: CANCELLATIONS_TOPIC } as const;
    for (const message of [{ kind: "request" } as const, { kind: "requirements" } as const, cancellation])
      assert.equal(count(message), "4 SENDER_QUOTA_EXCEEDED");
    for (const message of [{ kind: "handover" } as const, { topic: CANCELLATIONS_TOPIC }, member])
      assert.equal(count(message), "3 SENDER_QUOTA_EXCEEDED");
    assert.equal(count({ kind: "request", ...member }), "5 SENDER_QUOTA_EXCEEDED");
  });
});

describe("a topic", () => {
  const topic = JOB;
  const quotas = buildQuotas({ othersPerTopic: 8, offersPerTopic: 12, requests: 16 });

  it("gives strangers half of each kind's limit, and expected senders one and a half", () => {
    const kinds = ["opening", "offer", "request"] as const;
    const fillKinds = (standing: Message) => kinds.map((kind) => fillNew(quotas, { topic, kind, ...standing }));

    assert.deepEqual(fillKinds({}), ["4 TOPIC_FULL", "6 TOPIC_FULL", "8 TOPIC_FULL"]);
    assert.deepEqual(fillKinds(known), ["12 TOPIC_FULL", "18 TOPIC_FULL", "24 TOPIC_FULL"]);
    assert.equal(fillNew(quotas, { topic, kind: "offer", isRequester: true }), "18 TOPIC_FULL");
    assert.equal(fillNew(quotas, { topic, kind: "request", isRequester: true }), "24 TOPIC_FULL");
    assert.equal(fillNew(quotas, { topic, kind: "request", ...member }), "24 TOPIC_FULL");
  });

  it("has room for a stranger after expected senders have filled the strangers' share", () => {
    const relay = createRelay(quotas);
    const expected = [1, 2, 3, 4].map(() => relay.post({ topic, ...known }));
    assert.deepEqual([...expected, relay.post({ topic })], [true, true, true, true, false]);
  });

  it("that is full still takes two messages from its requester, a trusted sender, or a provider that has joined", () => {
    const relay = createRelay(quotas);
    const joiners = ["offer", "commitment", "set-commitment"] as const;
    for (const kind of joiners) relay.post({ topic, kind, sender: kind });
    relay.fill({ topic, ...known });

    for (const message of [{ isRequester: true }, member])
      assert.equal(relay.fill({ topic, sender: `${Object.keys(message)}`, ...message }), "2 TOPIC_FULL");
    for (const sender of joiners) assert.equal(relay.fill({ topic, sender }), "2 TOPIC_FULL");
    assert.equal(relay.fill({ topic, ...known }), "0 TOPIC_FULL");
  });

  it("counts a provider that has joined as expected", () => {
    const relay = createRelay(quotas);
    const post = (kind: Candidate["kind"]) => relay.post({ topic, kind, sender: "a" });
    assert.deepEqual([post("offer"), post("offer"), post("opening")], [false, false, true]);
  });

  it("gives one address a share, unless the sender is trusted", () => {
    const shared = buildQuotas({ requests: 16, sourceShare: 25 });
    const request = { topic, kind: "request", source: "a" } as const;

    assert.equal(fillNew(shared, request), "4 SOURCE_QUOTA_EXCEEDED limits.sourceShare");
    assert.equal(fillNew(shared, { ...request, ...known }), "6 SOURCE_QUOTA_EXCEEDED limits.sourceShare");

    const relay = createRelay(shared);
    assert.equal(relay.fill({ ...request, ...member }), "24 TOPIC_FULL");
    assert.equal(relay.ledger.get(`${topic}/request/source/a`).items, 0);
  });
});

describe("the whole relay", () => {
  for (const [name, unit] of [
    ["messages", 1],
    ["messageBytes", 10],
  ] as const) {
    const build = (others: number, trusted: number, more = {}) =>
      buildQuotas({ [name]: others * unit, ...more }, { [name]: trusted * unit });

    it(`limits ${name} apart for strangers, expected senders and trusted ones`, () => {
      const relay = createRelay(build(20, 100));
      assert.equal(relay.fill({}), `10 RELAY_FULL limits.${name}`);
      assert.equal(relay.fill({ kind: "offer", ...known }), `17 RELAY_FULL limits.${name}`);
      assert.equal(relay.fill(known), `3 RELAY_FULL limits.${name}`);
      assert.equal(relay.fill(member), `120 RELAY_FULL trustedLimits.${name}`);

      assert.equal(fillNew(build(100, 20), member), `30 RELAY_FULL trustedLimits.${name}`);
      assert.equal(
        fillNew(build(20, 100, { sourceShare: 25 }), { source: "a" }),
        "5 SOURCE_QUOTA_EXCEEDED limits.sourceShare",
      );
    });

    it(`runs out of ${name} for new work first, then for others' votes, and for trusted ones last`, () => {
      const relay = createRelay(build(40, 40));
      const counts = [{ kind: "offer", ...member } as const, { kind: "offer", ...known } as const, known, member].map(
        relay.fill,
      );
      assert.deepEqual(
        counts,
        [54, 0, 3, 3].map((count) => `${count} RELAY_FULL limits.${name}`),
      );
    });
  }

  it("names the higher of the two limits when both kinds of senders have filled it", () => {
    const relay = createRelay(buildQuotas({ messages: 40 }, { messages: 20 }));
    relay.fill(member);
    assert.equal(relay.fill(known), "27 RELAY_FULL limits.messages");
  });

  it("keeps the end of its disk for trusted votes", () => {
    const withRoom = (other: number): Quotas => ({
      ...buildQuotas(),
      getDiskRoom: (priority) => (priority === "other" ? other : 0),
    });
    const fillEach = (quotas: Quotas) =>
      [{ kind: "offer", ...member } as const, {}, member].map((message) => fillNew(quotas, message));

    assert.deepEqual(fillEach(withRoom(1)), ["0 RELAY_FULL disk", "no limit", "no limit"]);
    assert.deepEqual(fillEach(withRoom(0)), ["0 RELAY_FULL disk", "0 RELAY_FULL disk", "no limit"]);
  });
});

describe("a decision", () => {
  const candidate = { topic: JOB, kind: "opening", sender: "a", source: "b", bytes: 10 } as const;

  it("reads only counters that were listed for it", (t) => {
    for (const isTrusted of [false, true]) {
      const relay = createRelay(buildQuotas());
      const get = t.mock.method(relay.ledger, "get");
      relay.post({ ...candidate, isTrusted });

      const listed = listUsageKeys(candidate);
      assert.deepEqual(
        get.mock.calls.filter(({ arguments: [key] }) => !listed.includes(key)),
        [],
      );
    }
  });

  it("depends on what is left of each quota that it fits, and on no other", (t) => {
    const relay = createRelay(buildQuotas({ messagesPerSender: 3 }));
    const add = t.mock.method(relay.ledger, "add");
    for (const _ of [1, 2, 3]) relay.post({ ...candidate, isRequester: true });

    const conditions = add.mock.calls.at(-1)?.arguments[2] ?? [];
    assert.deepEqual(conditions[0], { key: "messages/sender/a", unit: "items", amount: 0 });
    assert.ok(conditions.some(({ key }) => key === "messages/source/b"));
    assert.ok(conditions.every(({ amount }) => amount >= 0));
  });

  it("holds the locks of its topic's and its sender's counters only", () => {
    const keys = [`${JOB}/offer`, "messages/sender/a", "messages/source/b", "messages"];
    assert.deepEqual(keys.map(isOfTopicOrSender), [true, true, false, false]);
  });
});
