import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { it } from "node:test";
import { zeroAddress, zeroHash } from "viem";
import { writeDeployment } from "../../../examples/consumer/script/deployment.ts";

it("the consumer project keeps the address of a contract that it replaces", (t) => {
  const before = process.cwd();
  const folder = mkdtempSync(join(tmpdir(), "quorate-consumer-"));
  process.chdir(folder);
  t.after(() => {
    process.chdir(before);
    rmSync(folder, { recursive: true });
  });

  const accounts = { jobOrders: zeroAddress, token: zeroAddress, funder: zeroAddress, providers: [] };
  for (const address of [null, zeroAddress, null])
    writeDeployment({ ...accounts, maxPrice: "1", programId: zeroHash, address });

  assert.deepEqual(readdirSync(folder).sort(), [`deployment-${zeroAddress}.json`, "deployment.json"]);
});
