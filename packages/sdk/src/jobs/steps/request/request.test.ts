import assert from "node:assert/strict";
import { test } from "node:test";
import { decryptPackage, encryptionPublicKey, escrowOf, openPackage, termsOf } from "@quorate/core/internal";
import { assertCode, buildManifest, testAddress, testDomain, testHash } from "@quorate/testkit";
import fc from "fast-check";
import {
  bytesToHex,
  createWalletClient,
  custom,
  type Hex,
  keccak256,
  parseSignature,
  serializeCompactSignature,
  signatureToCompactSignature,
} from "viem";
import { privateKeyToAccount } from "viem/accounts";
import type { MarketClient } from "../../../chain/clients/market-client.ts";
import { makePackage } from "../../../programs/make-package.ts";
import { previewPackage } from "../../../programs/preview-package.ts";
import { deriveJobKeys, deriveRequesterSecrets } from "../storage/derive-job-keys.ts";
import { buildRequest, getMaxEscrow } from "./build-request.ts";
import type { JobOptions } from "./job-options.ts";

fc.configureGlobal({ seed: Number(process.env.SEED ?? 1) });

const prepared = makePackage({ manifest: buildManifest(), files: { "main.js": 'print("42")' } });

function makeRequest(wishes: Partial<JobOptions> = {}): ReturnType<typeof buildRequest> {
  return buildRequest({
    wishes: { token: testAddress(0x70ce), priceCeiling: 1_000n, ...wishes },
    requester: testAddress(1),
    prepared,
    encryptionKey: testHash(9),
    now: 1_900_000_000,
  });
}

test("a request with only a token and a price is valid", () => {
  const request = makeRequest();
  assert.deepEqual(
    [request.seats, request.quorum, request.spares, request.shadows, request.bond, request.carrierFee, request.expiry],
    [3, 2, 1, 0, 1_000n, 50n, 1_900_003_600],
  );
  assert.equal(request.packageHash, prepared.encrypted.root);
  assert.notEqual(makeRequest().nonce, request.nonce);
});

test("rejects invalid options with the field's name", async () => {
  for (const [wishes, code] of [
    [{ quorum: 1 }, "INVALID_REQUEST_QUORUM"],
    [{ seats: 16 }, "INVALID_REQUEST_PLACES"],
    [{ commitWindow: 10 }, "INVALID_REQUEST_WINDOW"],
    [{ calloutBps: 5_001 }, "INVALID_REQUEST_CALLOUT"],
    [{ bond: 2n ** 96n }, "INVALID_REQUEST_AMOUNT"],
  ] as const) {
    await assertCode(() => makeRequest(wishes), code);
  }
});

test("no allowed panel exceeds the escrow bound, and the most expensive one reaches it", () => {
  fc.assert(
    fc.property(
      fc.integer({ min: 2, max: 8 }),
      fc.nat(4),
      fc.nat(4),
      fc.nat(10_000),
      fc.bigInt(0n, 10n ** 12n),
      fc.infiniteStream(fc.bigInt(0n, 10n ** 12n)),
      (seats, spares, shadows, standbyBps, priceCeiling, prices) => {
        const request = makeRequest({ seats, spares, shadows, standbyBps, priceCeiling, quorum: seats });
        const places = Array.from({ length: seats + spares + shadows }, (_, index) => {
          const price = (prices.next().value as bigint) % (priceCeiling + 1n);
          return { provider: testAddress(index + 5), price };
        });
        const bound = getMaxEscrow(request);
        assert.ok(escrowOf(termsOf(request, spares, places)) <= bound);
        const mostExpensive = places.map(({ provider }) => ({ provider, price: priceCeiling }));
        assert.equal(escrowOf(termsOf(request, spares, mostExpensive)), bound);
      },
    ),
    { numRuns: 100 },
  );
});

test("encrypts each package with a fresh key, and only that key decrypts it", async () => {
  const again = makePackage({ manifest: buildManifest(), files: new Map([["main.js", 'print("42")']]) });
  assert.notDeepEqual(again.packageKey, prepared.packageKey);
  assert.notEqual(again.encrypted.root, prepared.encrypted.root);
  const [root, ...leaves] = prepared.encrypted.blocks.map(({ bytes }) => bytes) as [Uint8Array, ...Uint8Array[]];
  const fetched = { packageHash: prepared.encrypted.root, contentHash: prepared.contentHash, root, leaves };
  assert.deepEqual(openPackage(fetched, prepared.packageKey), prepared.package);
  await assertCode(() => decryptPackage(fetched, again.packageKey), "PACKAGE_MISMATCH");
});

test("a preview runs the package with the given runner", async () => {
  const usage = { fuel: 1, memoryBytes: 1, outputBytes: 1, elapsedMs: 1 };
  const seen: unknown[] = [];
  const result = await previewPackage(prepared.package, {
    run: async (pkg) => {
      seen.push(pkg);
      return { kind: "ok", output: new Uint8Array([1]), usage, diagnostics: "" };
    },
  });
  assert.equal(result.kind, "ok");
  assert.deepEqual(seen, [prepared.package]);
});

const account = privateKeyToAccount(testHash(3));
const silent = custom({ request: async () => assert.fail("nothing is asked of the node") });

/** How wallets encode v: as 27 or 28, as 0 or 1, or packed into s (EIP-2098). */
const spellings: readonly ((signature: Hex) => Hex)[] = [
  (signature) => signature,
  (signature) => `${signature.slice(0, 130)}${signature.endsWith("1b") ? "00" : "01"}` as Hex,
  (signature) => serializeCompactSignature(signatureToCompactSignature(parseSignature(signature))),
];

async function encodeSignature(client: MarketClient): Promise<Hex> {
  let seen: Hex | undefined;
  const wallet = { account, signTypedData: async (data: never) => (seen = await account.signTypedData(data)) };
  await deriveRequesterSecrets({ ...client, wallet } as never);
  return seen as Hex;
}

function createClient(signTypedData?: (data: never) => Promise<Hex>): MarketClient {
  const signing = signTypedData === undefined ? account : { ...account, signTypedData };
  const wallet = createWalletClient({ account: signing as typeof account, transport: silent });
  return { public: undefined as never, wallet, ...testDomain };
}

test("derived keys are recoverable, and differ by job and market", async () => {
  const [secret] = await deriveRequesterSecrets(createClient());
  assert.deepEqual((await deriveRequesterSecrets(createClient()))[0], secret);
  const keys = await deriveJobKeys(secret, 1n, testDomain);
  assert.deepEqual(await deriveJobKeys(secret, 1n, testDomain), keys);
  assert.equal(encryptionPublicKey(keys.encryption.privateKey), keys.encryption.publicKey);
  const others = [
    await deriveJobKeys(secret, 2n, testDomain),
    await deriveJobKeys(secret, 1n, { ...testDomain, chainId: 1 }),
    await deriveJobKeys(secret, 1n, { ...testDomain, market: testAddress(7) }),
  ];
  for (const other of others) {
    assert.notDeepEqual(other.packageKey, keys.packageKey);
    assert.notEqual(other.encryption.privateKey, keys.encryption.privateKey);
  }
  assert.notEqual(`0x${Buffer.from(keys.packageKey).toString("hex")}`, keys.encryption.privateKey);
});

test("a wallet key gives the same secret for every encoding of its signature", async () => {
  const wallets = await Promise.all(
    spellings.map(async (spell) => {
      const client = createClient(async (data) => spell(await account.signTypedData(data)));
      const secrets = await deriveRequesterSecrets(client);
      return secrets.map((secret) => bytesToHex(secret));
    }),
  );
  const [usual, ...others] = wallets as [Hex[], ...Hex[][]];
  assert.equal(usual.length, 3);
  for (const other of others) {
    assert.equal(other[0], usual[0]);
    assert.deepEqual([...other].sort(), [...usual].sort());
  }
  // They include exactly those that stored jobs have.
  const data = await encodeSignature(createClient());
  for (const spell of spellings) assert.ok(usual.includes(keccak256(spell(data))));
  assert.equal(usual[0], keccak256(data));
});

test("rejects a nondeterministic wallet before any key depends on it", async () => {
  let calls = 0;
  const client = createClient(async () => testHash(++calls));
  await assertCode(deriveRequesterSecrets(client), "WALLET_NOT_DETERMINISTIC");
});
