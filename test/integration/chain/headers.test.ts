import assert from "node:assert/strict";
import { test } from "node:test";
import { type RpcClient, viemBlockSource } from "@quorate/chain/internal";
import { network } from "hardhat";

for (const hardfork of ["prague", "osaka", "amsterdam"]) {
  test(`recomputes the header hashes of Hardhat's ${hardfork}`, async (t) => {
    const connection = await network.create({ override: { hardfork } });
    t.after(() => connection.close());
    const client = connection.provider as RpcClient;
    const [from, to] = (await client.request({ method: "eth_accounts" })) as string[];
    await client.request({ method: "eth_sendTransaction", params: [{ from, to, value: "0x1" }] });
    await client.request({ method: "evm_mine" });
    const source = viemBlockSource(client);
    const verified = (await source.headers(0, 2)).map((header) => header.verified);
    assert.deepEqual([verified, source.headerWarning?.()], [[true, true, true], undefined]);
    const block = (await client.request({ method: "eth_getBlockByNumber", params: ["latest", false] })) as object;
    const isGlamsterdam = "blockAccessListHash" in block && "slotNumber" in block;
    assert.equal(isGlamsterdam, hardfork === "amsterdam");
  });
}
