import assert from "node:assert/strict";
import { test } from "node:test";
import { blocksOf, markSignaturesPrivate } from "@quorate/core/internal";
import { testAddress, testDomain, testHash } from "@quorate/testkit";
import { NonceManager, Wallet } from "ethers";
import type { Account } from "viem";
import { HDKey, hdKeyToAccount, privateKeyToAccount, toAccount } from "viem/accounts";
import { fromEthersSigner } from "../../../chain/clients/ethers.ts";
import { memoryRelays } from "../../../testing/memory-relays.ts";
import { uploadPackage } from "./publish.ts";

const key = testHash(1);
const local = privateKeyToAccount(key);

/** Uploads one block, and returns the account that signs the upload. */
async function getUploader(account: Account | undefined, sender?: string) {
  const relays = memoryRelays(testDomain);
  const uploaders: unknown[] = [];
  const putBlock: typeof relays.putBlock = (cid, bytes, options) => {
    uploaders.push(options?.uploader?.signer);
    return relays.putBlock(cid, bytes);
  };

  const context = {
    client: { wallet: { account } },
    signer: sender && { address: sender },
    relays: { ...relays, putBlock },
  };
  await uploadPackage(context as never, blocksOf(Uint8Array.of(1)));
  assert.equal(uploaders.length, 1);
  return uploaders[0];
}

test("a key in this process signs its uploads", async () => {
  const wallets = await Promise.all([new Wallet(key), new NonceManager(new Wallet(key))].map(fromEthersSigner));
  const derived = hdKeyToAccount(HDKey.fromMasterSeed(new Uint8Array(32)));

  for (const account of [local, derived, ...wallets.map((wallet) => wallet.account)])
    assert.equal(await getUploader(account), account);
});

test("a signer that may prompt isn't asked to sign uploads, even if its signatures are private", async () => {
  for (const account of [toAccount({ ...local }), toAccount(local.address)])
    assert.equal(await getUploader(markSignaturesPrivate(account)), undefined);
});

test("a wallet doesn't sign the uploads of a requester whose messages another key signs", async () => {
  assert.equal(await getUploader(local, testAddress(2)), undefined);
});
