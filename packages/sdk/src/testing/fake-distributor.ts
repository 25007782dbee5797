import { ZERO_ADDRESS, ZERO_HASH } from "@quorate/core/internal";
import type { Reward } from "@quorate/programs";
import { testAddress, testDomain, testHash } from "@quorate/testkit";
import { type Address, decodeFunctionData, type Hex } from "viem";
import { distributorAbi } from "../links/rewards/distributor.ts";
import { FakeChain, TOKEN } from "./fake-chain.ts";

export const DISTRIBUTOR: Address = testAddress(0xd1);
export const REWARD: Reward = { account: testAddress(0xacc), amount: 70n, proof: [testHash(9)], root: testHash(0xa) };
export const PROPOSED: Reward = { ...REWARD, amount: 80n, root: testHash(0xb) };

type Proposal = { readonly secondsLeft?: number; readonly objector?: Address; readonly root?: Hex };

/** A fake chain with a distributor that pays by the list of {@link REWARD}. A test changes its fields. */
export class FakeDistributor extends FakeChain {
  readonly state: Record<string, unknown> = {
    market: testDomain.market,
    token: TOKEN,
    sponsor: testAddress(0x5b),
    agreedContent: testHash(0xc),
    quorum: 2,
    maxVoters: 3n,
    root: REWARD.root,
    total: 100n,
    paid: 0n,
    claimableUntil: 0n,
    proposal: [ZERO_HASH, ZERO_HASH, 0n, 0, ZERO_ADDRESS, 0],
  };
  claimed = 0n;

  constructor() {
    super();
    for (const name of Object.keys(this.state)) this.views[name] = () => this.state[name];
    this.views.claimedBy = ([account]) => (account === REWARD.account ? this.claimed : 0n);
    this.node.getBlockNumber = async () => this.head;
    this.node.simulateContract = async () => ({});
    this.node.getTransactionReceipt = async ({ hash }) => this.#toReceipt(hash);
    this.node.waitForTransactionReceipt = this.node.getTransactionReceipt;
  }

  /** Proposes the list of {@link PROPOSED}, which is due now. */
  propose({ secondsLeft = 0, objector = ZERO_ADDRESS, root = PROPOSED.root }: Proposal = {}): void {
    this.state.proposal = [testHash(0x70b), root, 110n, this.timestamp + secondsLeft, objector, this.timestamp + 9];
  }

  /** The distributor's function of each transaction, with its arguments. */
  listSent(): readonly (readonly unknown[])[] {
    return this.sent.map(({ input }) => {
      const { functionName, args = [] } = decodeFunctionData({ abi: distributorAbi, data: input });
      return [functionName, ...args];
    });
  }

  #toReceipt(transactionHash: string): object {
    return { transactionHash, status: "success", blockNumber: this.head, logs: [] };
  }
}
