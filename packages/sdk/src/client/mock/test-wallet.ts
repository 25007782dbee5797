import { keccak256, stringToBytes } from "viem";
import { type PrivateKeyAccount, privateKeyToAccount } from "viem/accounts";

/** An account that every local market gives test dollars and gas. Its key is public, so use it nowhere else. */
export function testWallet(): PrivateKeyAccount {
  return privateKeyToAccount(keccak256(stringToBytes("quorate/test-wallet")));
}
