import { drawRegistryAbi } from "@quorate/abi";
import { type Address, decodeFunctionData, type Hex, zeroHash } from "viem";
import { CREATE2_PROXY } from "../chain/sending/deploy-singleton.ts";
import { FakeChain, hangUp, PAYER } from "./fake-chain.ts";

/** What `commit` was called with, and where. */
export type Commit = {
  readonly to: Address;
  readonly key: Hex;
  readonly name: string;
  readonly digest: Hex;
  readonly delay: number;
};

/** A fake chain on which every contract is a `DrawRegistry`. */
export class RegistryChain extends FakeChain {
  /** The payer's, in order. */
  readonly commits: Commit[] = [];
  /** The addresses without code. A call to the deployment proxy fills them all. */
  readonly undeployed: Set<Address> = new Set([PAYER]);
  #to: Address | undefined;

  constructor() {
    super();
    this.node.getCode = async ({ address }) => (this.undeployed.has(address) ? undefined : "0xfe");
    this.node.readContract = async ({ address, functionName, args }) => {
      if (this.undeployed.has(address)) throw new Error("There is no contract.");
      return functionName === "commitments" ? this.#read(address, args) : (this.views[functionName]?.(args) ?? 0n);
    };

    // The fake chain keeps no recipient, but each call is simulated before it's sent.
    this.node.call = async ({ to }) => {
      this.#to = to;
      return {};
    };
    this.onMined = ({ input }) => this.#apply(input);
  }

  /** Adds a commitment without a transaction. */
  record(to: Address, key: Hex, digest: Hex): void {
    this.commits.push({ to, key, name: "", digest, delay: 0 });
  }

  /** Keeps transactions pending until somebody waits for them, which shows in repeated reads of the pending nonce. */
  mineOnlyIfAwaited(): void {
    const { getTransactionCount } = this.node;
    let polls = 0;
    this.isMining = false;

    this.node.getTransactionCount = (query) => {
      const pending = this.sent.find(({ status }) => status === undefined);
      polls = pending === undefined ? 0 : polls + Number(query.blockTag === "pending");
      if (pending !== undefined && polls === 3) this.mine(pending);
      return getTransactionCount?.(query);
    };
  }

  /** Makes the wallet send each transaction, and lose its reply. */
  loseWalletReplies(): void {
    const { eth_sendTransaction: send } = this.wallet;
    this.mineOnlyIfAwaited();
    this.wallet.eth_sendTransaction = (parameters) => {
      send?.(parameters);
      return hangUp();
    };
  }

  #read(registry: Address, [account, wanted]: [Address, Hex]): readonly unknown[] {
    const found = this.commits.find(({ to, key }) => to === registry && key === wanted);
    if (found === undefined || account.toLowerCase() !== PAYER.toLowerCase()) return [zeroHash, 0n, 0n, 0n];
    return [found.digest, this.timestamp, this.timestamp + found.delay, 1n];
  }

  #apply(data: Hex): void {
    if (this.#to === CREATE2_PROXY) {
      for (const address of this.undeployed) if (address !== PAYER) this.undeployed.delete(address);
      return;
    }

    const [key, name, digest, delay] = decodeFunctionData({ abi: drawRegistryAbi, data }).args as [
      Hex,
      string,
      Hex,
      number,
    ];
    this.commits.push({ to: this.#to as Address, key, name, digest, delay });
  }
}
