import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress } from "@quorate/testkit";
import fc from "fast-check";
import { numberToHex } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import {
  type Directory,
  type Entry,
  listStrangers,
  listUrls,
  MAX_STRANGERS,
  mergeStatements,
  type Statements,
  selectNews,
  signStatement,
} from "./directory.ts";
import { formatLink, getFingerprint, parseLink } from "./link.ts";

const createAccount = (key: number) => privateKeyToAccount(numberToHex(key, { size: 32 }));
const [launcher, member, stranger] = [createAccount(1), createAccount(2), createAccount(3)];
const network = { version: 1, chainId: 11_155_420, market: testAddress(1) };
const deployment = {
  name: "test",
  launcher: launcher.address,
  nonce: 0,
  network,
  sequence: 1,
  signature: "0x" as const,
};
const empty: Directory = { version: 1, deployment, entries: [] };
const RELAYS = ["https://first.example"];

const lists = { founders: [{ provider: member.address, name: "Member" }], members: [member.address] };
const firstRoster = await signStatement(deployment, launcher, { founders: [], members: [stranger.address] }, undefined);
const roster = await signStatement(deployment, launcher, lists, firstRoster);
const announce = (account: typeof member, server: string, previous?: Entry) =>
  signStatement(deployment, account, { roles: [], server }, previous);
const old = await announce(member, "https://old.example");
const moved = await announce(member, "https://new.example", old);
const unadmitted = await announce(stranger, "https://stranger.example");

test("statements give the same founders and servers in any order", () => {
  const updates: Statements[] = [
    { roster: firstRoster, entries: [] },
    { roster, entries: [] },
    ...[old, moved, unadmitted, old].map((entry) => ({ entries: [entry] })),
  ];
  const property = fc.property(fc.shuffledSubarray(updates, { minLength: updates.length }), (order) => {
    const merged = order.reduce(mergeStatements, empty);
    assert.deepEqual([merged.roster, listUrls(merged, "server", RELAYS)], [roster, ["https://new.example"]]);
  });
  fc.assert(property, { seed: 56 });
});

test("a server can't forge, alter or move a statement", async () => {
  assert.deepEqual(await selectNews(empty, { roster, entries: [moved] }), { roster, entries: [moved] });

  const elsewhere = { ...deployment, network: { ...network, market: testAddress(2) } };
  const rosters = [
    await signStatement(deployment, stranger, lists, undefined),
    await signStatement(elsewhere, launcher, lists, undefined),
    { ...roster, founders: [{ provider: stranger.address, name: "Member" }] },
    { ...firstRoster, sequence: roster.sequence + 1 },
    { ...roster, signature: `0x${"00".repeat(65)}` as const },
  ];
  const entries = [
    { ...moved, server: "https://other.example" },
    { ...unadmitted, signer: member.address },
  ];
  for (const forged of rosters)
    assert.deepEqual(await selectNews(empty, { roster: forged, entries }), { roster: undefined, entries: [] });
});

test("a flood of strangers is bounded, and displaces no member", () => {
  const flood = Array.from({ length: 200 }, (_, index) => ({ ...unadmitted, signer: testAddress(index + 10) }));
  const merged = mergeStatements({ ...empty, roster, entries: [moved] }, { entries: flood });
  assert.equal(listStrangers(merged).length, MAX_STRANGERS);
  assert.deepEqual(listUrls(merged, "server", RELAYS), ["https://new.example"]);
});

test("a member can't point a public market at loopback, or at a host without TLS", () => {
  const list = (server: string, relays: string[]) =>
    listUrls({ ...empty, roster, entries: [{ ...moved, server }] }, "server", relays);
  for (const server of ["http://127.0.0.1:7400", "http://plain.example"]) {
    assert.deepEqual(list(server, RELAYS), []);
    assert.deepEqual(list(server, [server]), [server]);
  }
});

test("a link pins the launcher and every part of the network", () => {
  const link = formatLink("https://first.example", deployment);
  const fingerprint = getFingerprint(deployment);
  assert.deepEqual(parseLink(` ${link}/\n`), { server: "https://first.example", fingerprint });

  for (const change of [
    { launcher: stranger.address },
    { sequence: 2 },
    { network: { ...network, token: testAddress(3) } },
  ])
    assert.notEqual(getFingerprint({ ...deployment, ...change }), fingerprint);
  for (const wrong of [
    link.slice(0, -1),
    "https://first.example",
    link.replace("//", "//user@"),
    link.replace("https", "file"),
  ])
    assert.throws(() => parseLink(wrong), { code: "USAGE_NETWORK" });
});
