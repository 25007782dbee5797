import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCode, testAddress, testHash } from "@quorate/testkit";
import {
  createWalletClient,
  custom,
  domainSeparator,
  numberToHex,
  type PublicClient,
  recoverTypedDataAddress,
  serializeSignature,
  type TypedDataDomain,
} from "viem";
import { privateKeyToAccount } from "viem/accounts";
import type { MarketClient } from "../clients/market-client.ts";
import { signPermit } from "./sign-permit.ts";

const account = privateKeyToAccount(testHash(7));
const token = testAddress(0x70);
const market = testAddress(0x3a);
const place = { chainId: 137, verifyingContract: token };
const salt = numberToHex(137, { size: 32 });

/** A chain with one token, which implements the given functions and reverts on all others. */
function createClient(domain: TypedDataDomain, views: Readonly<Record<string, unknown>>): MarketClient {
  const answers: Readonly<Record<string, unknown>> = {
    nonces: 4n,
    DOMAIN_SEPARATOR: domainSeparator({ domain }),
    ...views,
  };
  const publicClient = {
    getCode: async () => undefined,
    getBlock: async () => ({ timestamp: 1_000n }),
    readContract: async ({ functionName }: { functionName: string }) => {
      if (functionName in answers) return answers[functionName];
      throw new Error(`no ${functionName}`);
    },
  };
  const wallet = createWalletClient({ account, transport: custom({ request: async () => assert.fail("asked") }) });
  return { public: publicClient as unknown as PublicClient, wallet, chainId: 137, market };
}

const permitTypes = {
  Permit: ["owner", "spender", "value", "nonce", "deadline"].map((name, index) => ({
    name,
    type: index < 2 ? "address" : "uint256",
  })),
};

const byFields = (fields: `0x${string}`, version = ""): Readonly<Record<string, unknown>> => ({
  eip712Domain: [fields, "Dollar", version, 137n, token, salt, []],
});

test("signs a permit for each form of token domain", async () => {
  const cases: readonly (readonly [string, TypedDataDomain, Readonly<Record<string, unknown>>])[] = [
    ["version 1 by default", { name: "Dollar", version: "1", ...place }, { name: "Dollar" }],
    ["version 2 that nothing tells", { name: "Dollar", version: "2", ...place }, { name: "Dollar" }],
    ["a version of its own", { name: "Dollar", version: "v7", ...place }, { name: "Dollar", version: "v7" }],
    ["no version", { name: "Dollar", ...place }, { name: "Dollar" }],
    ["the chain as salt", { name: "Dollar", version: "1", verifyingContract: token, salt }, { name: "Dollar" }],
    ["EIP-5267", { name: "Dollar", version: "3", ...place }, byFields("0x0f", "3")],
    ["EIP-5267 without a version", { name: "Dollar", ...place }, byFields("0x0d")],
    ["EIP-5267 with a salt", { name: "Dollar", ...place, salt }, byFields("0x1d")],
  ];
  for (const [name, domain, views] of cases) {
    const { deadline, nonce, r, s, v } = await signPermit(createClient(domain, views), { token, value: 5n });
    const signer = await recoverTypedDataAddress({
      domain,
      types: permitTypes,
      primaryType: "Permit",
      message: { owner: account.address, spender: market, value: 5n, nonce, deadline },
      signature: serializeSignature({ r, s, v: BigInt(v) }),
    });
    assert.equal(signer, account.address, name);
  }
});

test("rejects a token whose domain can't be determined", async () => {
  const domain = { name: "Dollar", version: "9", ...place };
  await assertCode(signPermit(createClient(domain, { name: "Dollar" }), { token, value: 5n }), "PERMIT_UNSUPPORTED");
});
