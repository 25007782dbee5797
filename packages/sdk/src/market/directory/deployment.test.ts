import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress } from "@quorate/testkit";
import { getContractAddress, numberToHex } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { isAuthentic, signDeployment } from "./deployment.ts";

const createAccount = (key: number) => privateKeyToAccount(numberToHex(key, { size: 32 }));
const [launcher, stranger] = [createAccount(1), createAccount(2)];
const market = getContractAddress({ from: launcher.address, nonce: 1n });
const network = { version: 1, chainId: 11_155_420, market };
const body = { name: "test", launcher: launcher.address, nonce: 1, network };
const changed = { ...body, network: { ...network, token: testAddress(3) } };

const first = await signDeployment(body, async () => launcher, undefined);
const second = await signDeployment(changed, async () => launcher, first);

test("only the account that created a market can sign its deployment", async () => {
  assert.deepEqual([await isAuthentic(first), await isAuthentic(second)], [true, true]);

  for (const forged of [
    { ...first, network: changed.network },
    { ...first, sequence: second.sequence + 1 },
    { ...first, network: {} },
    await signDeployment(changed, async () => stranger, first),
    await signDeployment({ ...changed, launcher: stranger.address }, async () => stranger, first),
  ])
    assert.equal(await isAuthentic(forged), false);
});

test("a change outranks the former deployment, and no change needs no signature", async () => {
  assert.ok(second.sequence > first.sequence);
  assert.equal(await signDeployment(changed, () => assert.fail("the key was opened"), second), second);
});
