import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress, testDomain, testHash } from "@quorate/testkit";
import { privateKeyToAccount } from "viem/accounts";
import { signUpload, verifyUpload } from "./upload-claim.ts";

test("an upload's signature counts only for its block, sender, purpose, market and hour", async () => {
  const [signer, nowS] = [privateKeyToAccount(testHash(1)), 1_800_000_000];
  const signed = await signUpload("block", { signer, purpose: "package" }, testDomain, nowS);
  const query = { ...signed, createdAt: String(nowS) };

  const claim = await verifyUpload("block", query, testDomain, nowS + 3_599);
  assert.deepEqual(claim, { sender: signer.address, purpose: "package" });

  for (const change of [{ sender: testAddress(1).toLowerCase() }, { purpose: "result" }, { createdAt: `${nowS + 1}` }])
    assert.equal(await verifyUpload("block", { ...query, ...change }, testDomain, nowS), undefined);
  for (const at of [nowS - 3_600, nowS + 3_600])
    assert.equal(await verifyUpload("block", query, testDomain, at), undefined);
  assert.equal(await verifyUpload("other", query, testDomain, nowS), undefined);
  assert.equal(await verifyUpload("block", query, { ...testDomain, chainId: 1 }, nowS), undefined);
});
