import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { markSignaturesPrivate } from "@quorate/core";
import { assertCode, testDomain, testHash } from "@quorate/testkit";
import { createWalletClient, custom } from "viem";
import { privateKeyToAccount, toAccount } from "viem/accounts";
import { sealedFiles } from "../internal/sealed-files.ts";
import { deriveStoreSecrets } from "./store-secrets.ts";

const local = privateKeyToAccount(`0x${"11".repeat(32)}`);
const transport = custom({ request: async () => assert.fail("nothing is requested") });

for (const folder of ["jobs", "queries"]) {
  test(`a remote signer is asked for the key of stored ${folder} only once it's marked`, async (t) => {
    const directory = await mkdtemp(join(tmpdir(), "quorate-"));
    t.after(() => rm(directory, { recursive: true }));
    const signTypedData = t.mock.fn(local.signTypedData);
    const wallet = createWalletClient({ account: toAccount({ ...local, signTypedData }), transport });
    const client = { public: undefined as never, wallet, ...testDomain };
    assert.deepEqual(await deriveStoreSecrets(client, directory), []);

    const files = sealedFiles({ directory: join(directory, folder), what: "job", key: async () => new Uint8Array(32) });
    await files.put(testHash(1), "{}");
    await assertCode(deriveStoreSecrets(client, directory), "SIGNATURE_NOT_PRIVATE");
    assert.equal(signTypedData.mock.callCount(), 0);

    markSignaturesPrivate(wallet);
    const direct = { ...client, wallet: createWalletClient({ account: local, transport }) };
    assert.deepEqual(await deriveStoreSecrets(client, directory), await deriveStoreSecrets(direct, directory));
  });
}
