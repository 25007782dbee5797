import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { BrowserProvider, Wallet } from "ethers";
import { BaseError, type LocalAccount, UserRejectedRequestError } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { type EthersSigner, fromEthersSigner } from "./ethers.ts";

const KEY = `0x${"11".repeat(32)}` as const;
const reference = privateKeyToAccount(KEY);
const { address } = reference;

describe("fromEthersSigner", () => {
  it("signs exactly what viem signs with the same key", async () => {
    const account = (await fromEthersSigner(new Wallet(KEY))).account as LocalAccount;
    const call = { chainId: 5, nonce: 7, to: address, data: "0x1234", value: 3n, gas: 50_000n } as const;
    for (const transaction of [
      { ...call, type: "eip1559", maxFeePerGas: 9n, maxPriorityFeePerGas: 2n },
      { ...call, type: "legacy", gasPrice: 9n },
      { ...call, type: "legacy", gasPrice: 9n, to: undefined },
    ] as const)
      assert.equal(await account.signTransaction(transaction), await reference.signTransaction(transaction));
    const typedData = {
      domain: { name: "Test", chainId: 5 },
      types: {
        Unused: [{ name: "flag", type: "bool" }],
        Part: [{ name: "amount", type: "uint256" }],
        Whole: [{ name: "parts", type: "Part[]" }],
      },
      primaryType: "Whole",
      message: { parts: [{ amount: 2n ** 200n }] },
    } as const;
    assert.equal(await account.signTypedData(typedData), await reference.signTypedData(typedData));
    for (const message of ["0x12", { raw: "0x12" }] as const)
      assert.equal(await account.signMessage({ message }), await reference.signMessage({ message }));
  });

  it("sends through a browser wallet, and reports when the user declines", async (t) => {
    const provider = new BrowserProvider({
      async request({ method }) {
        if (method === "eth_accounts") return [address];
        if (method === "eth_chainId") return "0x5";
        throw Object.assign(new Error("User rejected the request."), { code: 4001 });
      },
    });
    t.after(() => provider.destroy());
    const wallet = await fromEthersSigner(await provider.getSigner());
    assert.deepEqual(wallet.account, { address, type: "json-rpc" });
    await assert.rejects(
      wallet.sendTransaction({ account: address, chain: null, to: address }),
      (error) =>
        error instanceof BaseError && error.walk((cause) => cause instanceof UserRejectedRequestError) !== null,
    );
  });

  it("rejects an ethers v5 signer", async () => {
    const signer = { getAddress: async () => address, _signTypedData: () => {} } as unknown as EthersSigner;
    await assert.rejects(fromEthersSigner(signer), { code: "WALLET_MISSING", message: /v6/ });
  });
});
