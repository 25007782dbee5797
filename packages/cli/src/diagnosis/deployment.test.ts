import assert from "node:assert/strict";
import { test } from "node:test";
import { formatLink, signDeployment } from "@quorate/sdk/internal/directory";
import { testAddress } from "@quorate/testkit";
import { getContractAddress, numberToHex } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { compareDeployments } from "./deployment.ts";

const launcher = privateKeyToAccount(numberToHex(1, { size: 32 }));
const market = getContractAddress({ from: launcher.address, nonce: 1n });
const network = { version: 1, chainId: 11_155_420, market };
const body = { name: "test", launcher: launcher.address, nonce: 1, network };
const changed = { ...body, network: { ...network, token: testAddress(3) } };

const first = await signDeployment(body, async () => launcher, undefined);
const second = await signDeployment(changed, async () => launcher, first);

test("the check reports a newer deployment and outdated servers, but recommends no forged link", async () => {
  const served = [
    { server: "https://old.example", deployment: first },
    { server: "https://new.example", deployment: second },
    { server: "https://forged.example", deployment: { ...first, sequence: second.sequence + 1 } },
  ];
  const servers = ["server https://old.example", "server https://forged.example"];

  const [newer, ...others] = await compareDeployments(first, served);
  assert.ok(newer?.text.endsWith(formatLink("https://new.example", second)));
  assert.deepEqual(
    others.map(({ subject }) => subject),
    servers,
  );
  assert.deepEqual(await compareDeployments(second, served), others);
  assert.deepEqual(await compareDeployments(second, served.slice(1, 2)), []);
});
