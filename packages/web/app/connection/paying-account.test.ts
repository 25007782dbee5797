import assert from "node:assert/strict";
import { it } from "node:test";
import type { MarketClient } from "@quorate/sdk";
import { testAddress } from "@quorate/testkit";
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

it("finds a batch's money with only the wallet, after the browser's data was cleared", async () => {
  const [wei, free] = [new Map<string, bigint>(), new Map<string, bigint>()];
  const client = marketWith(wei, free);
  const addressOf = (key: Hex): string => getPayingClient(client, key).wallet?.account?.address ?? "";

  const first = await createPayingKey(client, []);
  const second = await createPayingKey(client, [first]);
  assert.notEqual(first, second);
  wei.set(addressOf(first), 7n);
  assert.equal(await createPayingKey(client, []), second, "one that was used isn't used again");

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
  assert.notEqual(await createPayingKey(marketWith(new Map(), new Map()), []), released);

  const funds = new Map([[privateKeyToAddress(released), 40n]]);
  assert.deepEqual(await findPayingAccounts(marketWith(funds, funds), [token]), [{ key: released, token, free: 40n }]);
});

it("uses random keys, and asks for no signature, if others may see it", async () => {
  const funds = new Map<string, bigint>();
  const transport = custom({ request: async () => assert.fail("the wallet isn't asked") });
  const client = { ...marketWith(funds, funds), wallet: createWalletClient({ account: testAddress(4), transport }) };
  const key = await createPayingKey(client, []);
  assert.notEqual(await createPayingKey(client, []), key);

  funds.set(privateKeyToAddress(key), 40n);
  assert.deepEqual(await findPayingAccounts(client, [token], [key]), [{ key, token, free: 40n }]);
});
