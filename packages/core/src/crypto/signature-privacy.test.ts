import assert from "node:assert/strict";
import { test } from "node:test";
import { createWalletClient, custom, http } from "viem";
import { mnemonicToAccount, privateKeyToAccount, toAccount } from "viem/accounts";
import { hasPrivateSignatures, markSignaturesPrivate, rejectExposedSignatures } from "./signature-privacy.ts";

const account = privateKeyToAccount(`0x${"11".repeat(32)}`);
const transport = custom({ request: async () => assert.fail("nothing is requested") });
const signingAt = (url: string): object => createWalletClient({ account: account.address, transport: http(url) });

test("a key in this process and a signer on this machine are private", () => {
  const signers = [
    account,
    mnemonicToAccount(`${"test ".repeat(11)}junk`),
    createWalletClient({ account, transport }),
    signingAt("http://127.0.0.1:1248"),
    signingAt("http://[::1]:1248"),
  ];
  for (const signer of signers) assert.equal(hasPrivateSignatures(signer), true);
});

test("every other signer is private only once it's marked", () => {
  const signers = [
    { signTypedData: account.signTypedData },
    toAccount({ ...account }),
    createWalletClient({ account: toAccount({ ...account }), transport: http("http://127.0.0.1:8545") }),
    createWalletClient({ account: account.address, transport }),
    { account: { type: "smart" }, transport: { url: "http://127.0.0.1:4337" } },
    signingAt("https://127.0.0.1.example"),
    signingAt("https://localhost@signer.example"),
  ];
  for (const signer of signers) {
    assert.equal(hasPrivateSignatures(signer), false);
    assert.equal(hasPrivateSignatures(markSignaturesPrivate(signer)), true);
  }
  assert.equal(hasPrivateSignatures(undefined), false);
});

test("a caller's own signer gets a warning, and a refusal if it seems remote", (t) => {
  const warn = t.mock.method(console, "warn", () => {});
  const unknown = createWalletClient({ account: account.address, transport });
  const assertRefused = (signer: object) =>
    assert.throws(() => rejectExposedSignatures(signer, ""), { code: "SIGNATURE_NOT_PRIVATE" });

  rejectExposedSignatures(unknown, "");
  assertRefused(signingAt("https://signer.example"));
  assertRefused({ type: "smart" });

  Reflect.set(globalThis, "_walletConnectCore_", {});
  t.after(() => Reflect.deleteProperty(globalThis, "_walletConnectCore_"));
  assertRefused(unknown);
  rejectExposedSignatures(account, "");
  assert.equal(warn.mock.callCount(), 1);
});
