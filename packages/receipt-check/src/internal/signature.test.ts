import assert from "node:assert/strict";
import { test } from "node:test";
import { secp256k1 } from "@noble/curves/secp256k1.js";
import { createClient, custom, type Hex, hashMessage, padHex, serializeErc6492Signature } from "viem";
import { generatePrivateKey, privateKeyToAccount, publicKeyToAddress } from "viem/accounts";
import { isSignedBy } from "./signature.ts";

const account = privateKeyToAccount(generatePrivateKey());
const contract = "0x00000000000000000000000000000000000000C3";
const message = "I asked query 5.\nChallenge: For harbor.example";

/** A chain that gives every call the same response. */
const stubChain = (answer: () => Promise<Hex>): ReturnType<typeof createClient> =>
  createClient({ transport: custom({ request: answer }, { retryCount: 0 }) });

test("identifies the signer in any signature encoding", async () => {
  const signature = await account.signMessage({ message });
  const parity = Number.parseInt(signature.slice(-2), 16) - 27;
  for (const spelled of [signature, `${signature.slice(0, -2)}0${parity}` as Hex]) {
    assert.equal(await isSignedBy(account.address, message, spelled, undefined), true);
    assert.equal(await isSignedBy(account.address, `${message}!`, spelled, undefined), false);
    assert.equal(await isSignedBy(contract, message, spelled, undefined), false);
  }
  for (const nonsense of ["0x", "0x12", `0x${"ff".repeat(65)}`, `0x${"00".repeat(65)}`] as const) {
    assert.equal(await isSignedBy(account.address, message, nonsense, undefined), false);
  }
});

test("verifies a smart account's signature on chain, and throws if the chain doesn't respond", async () => {
  const yes = stubChain(async () => padHex("0x1626ba7e", { dir: "right", size: 32 }));
  assert.equal(await isSignedBy(contract, message, "0x12", yes), true);
  const wrapped = serializeErc6492Signature({ address: contract, data: "0x", signature: "0x12" });
  assert.equal(await isSignedBy(contract, message, wrapped, yes), true);
  assert.equal(
    await isSignedBy(
      contract,
      message,
      "0x12",
      stubChain(async () => "0x"),
    ),
    false,
  );
  const reverts = stubChain(() => Promise.reject({ code: 3, message: "execution reverted", data: "0x" }));
  assert.equal(await isSignedBy(contract, message, "0x12", reverts), false);
  const away = stubChain(() => Promise.reject(new Error("connection lost")));
  await assert.rejects(isSignedBy(contract, message, "0x12", away), /connection lost/);
});

test("a key's signature of either parity counts, but not with a byte more", async () => {
  const signer = privateKeyToAccount(padHex("0x01"));
  const parities = new Set<string>();
  for (let number = 0; parities.size < 2; number++) {
    const signature = await signer.signMessage({ message: `${number}` });
    parities.add(signature.slice(-2));
    assert.equal(await isSignedBy(signer.address, `${number}`, signature, undefined), true);
    assert.equal(await isSignedBy(signer.address, `${number}`, `${signature}00`, undefined), false);
  }
});

test("a recovery ID that Ethereum doesn't have names no signer", async () => {
  const signature = new secp256k1.Signature(2n, 1n, 2);
  const signer = publicKeyToAddress(`0x${signature.recoverPublicKey(hashMessage(message, "bytes")).toHex(false)}`);
  assert.equal(await isSignedBy(signer, message, `0x${signature.toHex()}02`, undefined), false);
});
