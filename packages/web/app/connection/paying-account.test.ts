import assert from "node:assert/strict";
import { it } from "node:test";
import { markSignaturesPrivate } from "@quorate/core/internal";
import type { MarketClient } from "@quorate/sdk";
import { testAddress, testHash } from "@quorate/testkit";
import { createWalletClient, custom, type Hex } from "viem";
import { privateKeyToAccount, privateKeyToAddress } from "viem/accounts";
import { createPayingKey, findPayingAccounts, getPayingClient } from "./paying-account.ts";

const token = testAddress(2);

/** A market whose accounts hold what `wei` and `free` say, by their addresses. */
function marketWith(wei: Map<string, bigint>, free: Map<string, bigint>): MarketClient {
  const node = {
    request: async () => assert.fail("nothing is sent"),
    getTransactionCount: async () => 0,
    getBalance: async ({ address }: { address: string }) => wei.get(address) ?? 0n,
    getGasPrice: async () => 1n,
    getCode: async () => undefined,
    readContract: async ({ args }: { args: readonly string[] }) => [free.get(args[1] ?? "") ?? 0n, 0n],
  };
  const account = privateKeyToAccount(`0x${"11".repeat(32)}`);
  const transport = custom({ request: async () => assert.fail("a local key signs by itself") });
  return {
    public: node as never,
    chainId: 31337,
    market: testAddress(1),
    wallet: createWalletClient({ account, transport }),
  };
}

const SEED = testHash(9);
const refuseSeed = async (): Promise<Hex> => assert.fail("there's no backup");

async function createKey(client: MarketClient, taken: readonly Hex[], getSeed = refuseSeed): Promise<Hex> {
  return (await createPayingKey(client, taken, getSeed)).key;
}

it("finds a batch's money with only the wallet, after the browser's data was cleared", async () => {
  const [wei, free] = [new Map<string, bigint>(), new Map<string, bigint>()];
  const client = marketWith(wei, free);
  const addressOf = (key: Hex): string => getPayingClient(client, key).wallet?.account?.address ?? "";

  const first = await createKey(client, []);
  const second = await createKey(client, [first]);
  assert.notEqual(first, second);
  wei.set(addressOf(first), 7n);
  assert.equal(await createKey(client, []), second, "one that was used isn't used again");

  wei.set(addressOf(second), 5_000_000n);
  free.set(addressOf(second), 40n);
  assert.deepEqual(await findPayingAccounts(client, [testAddress(3), token]), [
    { key: second, token: testAddress(3), free: 40n },
    { key: second, token, free: 40n },
  ]);
  free.clear();
  assert.deepEqual(
    (await findPayingAccounts(client, [token])).map(({ key }) => key),
    [second],
    "gas money is money, too; what a withdrawal leaves isn't worth one",
  );
});

it("finds the money of a released batch, but never pays into such an account again", async () => {
  const released = "0x717175f86f611e8d6a590f25bb5e70c252aadad2f8671e6f82e77c2f338f7b43";
  assert.notEqual(await createKey(marketWith(new Map(), new Map()), []), released);

  const funds = new Map([[privateKeyToAddress(released), 40n]]);
  assert.deepEqual(await findPayingAccounts(marketWith(funds, funds), [token]), [{ key: released, token, free: 40n }]);
});

it("derives keys from a seed that is backed up, and asks for no signature, if others may see it", async () => {
  const funds = new Map<string, bigint>();
  const transport = custom({ request: async () => assert.fail("the wallet isn't asked") });
  const client = { ...marketWith(funds, funds), wallet: createWalletClient({ account: testAddress(4), transport }) };
  await assert.rejects(createKey(client, []), /there's no backup/);

  const key = await createKey(client, [], async () => SEED);
  funds.set(privateKeyToAddress(key), 40n);
  for (const stored of [{ seeds: [SEED] }, { keys: [key] }])
    assert.deepEqual(await findPayingAccounts(client, [token], stored), [{ key, token, free: 40n }]);
});

it("derives no key from a wallet that signs differently each time", async () => {
  const funds = new Map<string, bigint>();
  let signatures = 0;
  const transport = custom({ request: async () => `0x${`${++signatures}`.padStart(2, "0").repeat(65)}` });
  const wallet = markSignaturesPrivate(createWalletClient({ account: testAddress(5), transport }));
  const client = { ...marketWith(funds, funds), wallet };
  await assert.rejects(createKey(client, []), /there's no backup/);

  const key = await createKey(client, [], async () => SEED);
  funds.set(privateKeyToAddress(key), 40n);
  assert.deepEqual(await findPayingAccounts(client, [token], { seeds: [SEED] }), [{ key, token, free: 40n }]);
});

it("calls a key derivable exactly if a search finds it after accounts that were never funded", async () => {
  const funds = new Map<string, bigint>();
  const client = marketWith(funds, funds);
  const taken: Hex[] = [];

  while (taken.length < 7) {
    const { key, isDerivable } = await createPayingKey(client, taken, refuseSeed);
    funds.set(privateKeyToAddress(key), 40n);
    assert.equal((await findPayingAccounts(client, [token])).length === 1, isDerivable);
    assert.equal(isDerivable, taken.length < 5);
    funds.clear();
    taken.push(key);
  }
});
