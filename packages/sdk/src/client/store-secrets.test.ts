import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { hasPrivateSignatures } from "@quorate/core/internal";
import { testDomain, testHash } from "@quorate/testkit";
import { createWalletClient, custom } from "viem";
import { privateKeyToAccount, toAccount } from "viem/accounts";
import { sealedFiles } from "../store/sealed-files.ts";
import { deriveStoreSecrets } from "./store-secrets.ts";

const local = privateKeyToAccount(`0x${"11".repeat(32)}`);
const transport = custom({ request: async () => assert.fail("nothing is requested") });

for (const folder of ["jobs", "queries"]) {
  test(`a remote signer is only asked for the key of ${folder} that it encrypted before`, async (t) => {
    const directory = await mkdtemp(join(tmpdir(), "quorate-"));
    t.after(() => rm(directory, { recursive: true }));
    const signTypedData = t.mock.fn(local.signTypedData);
    const wallet = createWalletClient({ account: toAccount({ ...local, signTypedData }), transport });
    const client = { public: undefined as never, wallet, ...testDomain };
    const warn = t.mock.fn();
    assert.deepEqual(await deriveStoreSecrets(client, directory, warn), []);

    const files = sealedFiles({ directory: join(directory, folder), what: "job", key: async () => new Uint8Array(32) });
    await files.put(testHash(1), "{}");
    assert.equal(signTypedData.mock.callCount(), 0);

    const direct = { ...client, wallet: createWalletClient({ account: local, transport }) };
    assert.deepEqual(
      await deriveStoreSecrets(client, directory, warn),
      await deriveStoreSecrets(direct, directory, warn),
    );
    assert.deepEqual([warn.mock.callCount(), hasPrivateSignatures(wallet)], [1, false]);
  });
}
