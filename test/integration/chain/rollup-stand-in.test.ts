import assert from "node:assert/strict";
import { test } from "node:test";
import { jobMarketArtifact } from "@quorate/abi/artifacts";
import { chainOf, readOpStackFee } from "@quorate/chain/internal";
import { awaitVisible } from "@quorate/sdk/internal";
import { emptyAccount, fundAccount } from "@quorate/sdk/internal/actions";
import { testAddress } from "@quorate/testkit";
import { createPublicClient, createWalletClient, custom, type Hex, http, parseEther, parseGwei } from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { startChain } from "../../e2e/presets/chain.ts";
import { createRollup } from "../../e2e/presets/rollup.ts";
import { devKeys, localChain, startAnvil } from "./anvil.ts";

test("the rollup stand-in gives a receipt before its block, and charges for L1 data", async (t) => {
  const anvil = await startAnvil();
  t.after(() => anvil.stop());
  const rollup = await createRollup(anvil, (method, params) => anvil.rpc(method, ...params));
  const view = rollup.addView();
  const transport = custom({ request: ({ method, params = [] }) => view(method, params) }, { retryCount: 0 });
  const node = createPublicClient({ transport, cacheTime: 0 });
  const account = privateKeyToAccount(devKeys[1] as Hex);
  const wallet = createWalletClient({ account, chain: localChain, transport });

  const balance = await node.getBalance(account);
  const transfer = { to: testAddress(1), gas: 21_000n, gasPrice: parseGwei("2") };
  const afterGas = balance - transfer.gas * transfer.gasPrice;
  await assert.rejects(wallet.sendTransaction({ ...transfer, value: afterGas }), /insufficient funds/);

  const hash = await wallet.sendTransaction(transfer);
  await rollup.mine();
  const { blockNumber, l1Fee } = (await view("eth_getTransactionReceipt", [hash])) as Record<
    "blockNumber" | "l1Fee",
    Hex
  >;
  assert.deepEqual([blockNumber, await node.getBlockNumber(), await node.getBalance(account)], ["0x1", 0n, balance]);

  rollup.seal();
  const fee = BigInt(l1Fee);
  assert.deepEqual([await node.getBlockNumber(), await node.getBalance(account)], [1n, afterGas - fee]);
  const quoted = (await readOpStackFee(node, { bytes: 50n, gas: transfer.gas })) ?? 0n;
  assert.ok(fee <= quoted && quoted < 2n * fee, `${fee} was charged, and ${quoted} quoted`);
});

test("on the presets' chain, a repeated top-up pays once, and the account can be emptied", async (t) => {
  const [owner, purse] = [privateKeyToAccount(generatePrivateKey()), privateKeyToAccount(generatePrivateKey())];
  const {
    id,
    token: { address: token },
    addEndpoints,
  } = await startChain(t, chainOf("optimism-sepolia") ?? assert.fail(), [owner.address]);
  const settings = { chain: { ...localChain, id }, transport: http((await addEndpoints())[1]), pollingInterval: 250 };
  const node = createPublicClient(settings);
  const wallet = createWalletClient({ ...settings, account: owner });

  const hash = await wallet.deployContract({ ...jobMarketArtifact, args: [300, 604_800] });
  const early = await node.waitForTransactionReceipt({ hash });
  const client = { public: node, chainId: id, market: early.contractAddress ?? assert.fail(), wallet };
  await awaitVisible(client, early);

  const target = { account: purse.address, token, amount: 100n, gas: parseEther("0.01") };
  await fundAccount(client, target);
  await fundAccount(client, target);
  const funded = { ...client, wallet: createWalletClient({ ...settings, account: purse }) };
  assert.equal(await emptyAccount(funded, { token, to: owner.address }), 100n);
});
