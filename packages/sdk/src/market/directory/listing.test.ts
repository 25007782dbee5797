import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { marketDirectoryArtifact } from "@quorate/abi/artifacts";
import { testAddress, testHash } from "@quorate/testkit";
import { getCreate2Address, hexToString, zeroAddress, zeroHash } from "viem";
import { parseNetworkFile } from "../../chain/clients/network.ts";
import { CREATE2_PROXY } from "../../chain/sending/deploy-singleton.ts";
import { amend, applyAmendments, toAmendment } from "./amendments.ts";
import { followKeys } from "./apply-news.ts";
import { getDocumentId, MARKET_DIRECTORY, toDocument } from "./contract.ts";
import { getNetworkFile } from "./directory.ts";
import { testVerifierHashes } from "./generated/builds.ts";
import { cleanFounders, type Listing } from "./listing.ts";
import { keepPinned } from "./resolve-link.ts";
import { judgeReading } from "./update-listing.ts";
import { replaceServers } from "./urls.ts";

const file = { version: 1, chainId: 8453, market: testAddress(1) };
const deployment = { name: "test", launcher: testAddress(2), nonce: 0, sequence: 1, network: file };

function createListing(version: number, readAt = Date.now()): Listing {
  return {
    version,
    readAt,
    fingerprint: "",
    rosterId: `0x${version}`,
    founders: [],
    members: [],
    voters: [],
    servers: [],
    network: file,
  };
}
const [older, known, newer] = [createListing(1), createListing(2), createListing(3)];

/** Witnesses that have these listings. One that has `null` is down. */
function mockWitnesses(t: TestContext, ...listings: readonly (Listing | undefined | null)[]) {
  const witnesses = listings.map((_, index) => `https://server${index}.example`);

  // A mock of a mock would outlive the test, and break the other files of this process.
  t.mock.reset();
  t.mock.method(globalThis, "fetch", async (url: string) => {
    const listing = listings[witnesses.indexOf(new URL(url).origin)];
    return Response.json({ version: 1, deployment, entries: [], listing }, { status: listing === null ? 502 : 200 });
  });
  return { known, witnesses, warn: t.mock.fn() };
}

test("the directory's code still gives the address that every listed market is at", () => {
  const { bytecode } = marketDirectoryArtifact;
  assert.equal(getCreate2Address({ from: CREATE2_PROXY, salt: zeroHash, bytecode }), MARKET_DIRECTORY);
});

test("endpoints that agree need no server's word", async (t) => {
  assert.equal(await judgeReading({ value: newer, sure: true }, mockWitnesses(t, known)), newer);
});

test("a lone endpoint's news count once a known server has them too", async (t) => {
  const reading = { value: newer, sure: false };
  assert.equal(await judgeReading(reading, mockWitnesses(t, known, undefined, null)), "disputed");
  assert.deepEqual(await judgeReading(reading, mockWitnesses(t, known, newer)), newer);
});

test("a server that only a lone endpoint shows is left out, and doesn't hold up the roster", async (t) => {
  const value = { ...newer, version: 9, servers: ["https://other.example"] };
  assert.deepEqual(await judgeReading({ value, sure: false }, mockWitnesses(t, newer)), newer);
});

const invented: Listing = {
  ...createListing(2 ** 40),
  founders: [{ provider: testAddress(6), name: "X" }],
  servers: ["https://server1.example"],
  network: { ...file, verifiers: { scorecard: [testHash(6)] }, verificationKeys: { [testHash(6)]: {} } },
};

test("without a known server, a lone endpoint adds only servers, which can't vouch for it", async (t) => {
  const reading = { value: invented, sure: false };
  const options = mockWitnesses(t, null);
  const first = (await judgeReading(reading, options)) as Listing;
  const { servers, readAt } = invented;
  assert.deepEqual(first, { ...known, readAt, servers, unconfirmedServers: servers });
  assert.equal(options.warn.mock.callCount(), 1);

  assert.equal(await judgeReading(reading, { ...mockWitnesses(t, null, invented), known: first }), first);
  assert.deepEqual(
    await judgeReading({ value: known, sure: false }, { ...mockWitnesses(t, known), known: first }),
    known,
  );
  assert.equal(await judgeReading(reading, { ...mockWitnesses(t, null), known: undefined }), undefined);
});

test("a first connection takes no founder or key from a lone endpoint, and a confirmed reading undoes a join", async (t) => {
  const joining = { ...mockWitnesses(t, null), known: undefined, takesUnconfirmed: true };
  const listing = (await judgeReading({ value: invented, sure: false }, joining)) as Listing;
  const directory = { version: 1, deployment, entries: [], listing } as const;
  const pinned = keepPinned(directory);
  assert.deepEqual([pinned.listing?.founders, getNetworkFile(pinned).verifiers], [[], undefined]);

  assert.deepEqual(
    await judgeReading({ value: known, sure: false }, { ...mockWitnesses(t, known), known: listing }),
    known,
  );
  const undone = followKeys(getNetworkFile(directory), directory, { ...directory, listing: known });
  assert.deepEqual([undone.verifiers, undone.verificationKeys], [{ scorecard: [] }, {}]);
});

test("a server only passes on a lone endpoint's news, which confirm another member's but never its own", async (t) => {
  const reading = { value: invented, sure: false };
  const server = { url: "https://server0.example", voted: undefined };
  const served = (await judgeReading(reading, { ...mockWitnesses(t, known), server })) as Listing;
  assert.deepEqual([served.founders, served.network, served.pending?.rosterId], [[], file, invented.rosterId]);

  const later = { ...mockWitnesses(t, served, invented), known: served };
  assert.equal(await judgeReading(reading, { ...later, server }), served);
  assert.equal(await judgeReading(reading, later), served);
  assert.deepEqual(await judgeReading(reading, mockWitnesses(t, served)), invented);
});

test("a server takes the roster that its operator voted for, but not with another deployment", async (t) => {
  const options = { ...mockWitnesses(t), server: { url: "https://server0.example", voted: newer.rosterId } };
  assert.partialDeepStrictEqual(await judgeReading({ value: newer, sure: false }, options), {
    rosterId: newer.rosterId,
  });
  assert.equal(await judgeReading({ value: { ...newer, fingerprint: "other" }, sure: false }, options), "disputed");
});

test("a lone endpoint can't hide a listing from a newcomer", async (t) => {
  const options = { ...mockWitnesses(t, known), known: undefined, isJoining: true };
  assert.equal(await judgeReading({ value: undefined, sure: false }, options), "disputed");
});

test("an older listing counts only if it's still confirmed after an hour", async (t) => {
  const options = mockWitnesses(t, older);
  assert.equal(await judgeReading({ value: older, sure: true }, options), known);

  const later = { ...options, known: createListing(2, 1) };
  assert.deepEqual(await judgeReading({ value: older, sure: false }, later), older);
  assert.equal(await judgeReading({ value: older, sure: false }, { ...later, witnesses: [] }), later.known);
  assert.equal(await judgeReading({ value: undefined, sure: true }, later), later.known);
  assert.equal(await judgeReading({ value: older, sure: true }, later), older);
});

test("an amendment adds keys, and stores only the new ones", () => {
  const withKeys = (...numbers: number[]) =>
    parseNetworkFile({
      ...file,
      verifiers: { scorecard: numbers.map((number) => testHash(number)) },
      verifierAddresses: { scorecard: testAddress(numbers.length) },
      verificationKeys: Object.fromEntries(numbers.map((number) => [testHash(number), { number }])),
    });

  const amendment = JSON.parse(hexToString(toAmendment(withKeys(1), withKeys(1, 2))));
  assert.deepEqual(Object.keys(amendment.verificationKeys), [testHash(2)]);
  assert.deepEqual(amend(withKeys(1), amendment), withKeys(1, 2));
});

test("an amendment can't bring another market, test keys, endpoints or relays", () => {
  const network = parseNetworkFile(file);
  for (const changes of [
    { version: 0 },
    { market: testAddress(2) },
    { chainId: 1 },
    { verifiers: { scorecard: testVerifierHashes } },
    { rpc: ["https://rpc.example"], relays: ["https://relay.example"] },
  ])
    assert.deepEqual(amend(network, { ...file, ...changes }), network);
});

test("an unreadable document changes nothing, and the next one still counts", async () => {
  const documents = [
    "0xff",
    toDocument({ ...file, verifiers: { constructor: [] } }),
    toDocument({ ...file, verifiers: { scorecard: [testHash(1)] }, verificationKeys: { [testHash(1)]: {} } }),
    toDocument({ ...file, token: testAddress(3) }),
  ] as const;
  const ids = documents.map(getDocumentId);
  const readContract = async ({ args }: { args: [never] }) => documents[ids.indexOf(args[0])];

  const amended = await applyAmendments({ public: { readContract } } as never, parseNetworkFile(file), ids);
  assert.deepEqual(amended, parseNetworkFile({ ...file, token: testAddress(3) }));
});

test("founders with unusable names or accounts don't make a listing unreadable", () => {
  const provider = testAddress(1);
  const founders = [
    { provider, name: "\u001b[2J" },
    { provider, name: "Twice" },
    { provider: zeroAddress, name: "Nobody" },
  ];
  assert.deepEqual(cleanFounders(founders), [{ provider, name: provider }]);
});

test("a ninth server takes the place of one that is removed", () => {
  const servers = Array.from({ length: 9 }, (_, index) => `https://server${index}.example`);
  assert.deepEqual(replaceServers(servers.slice(0, 8), servers, servers.slice(1)), servers.slice(1));
});
