import type { Page } from "@playwright/test";
import { createTestClient, http } from "viem";
import type { JobMarket } from "./local-market.ts";

/** Controls when the local chain makes blocks, and what they cost. */
export type Chain = {
  pause(): Promise<void>;
  resume(): Promise<void>;
  /** Mines blocks at once. On the local market, each moves the chain's clock by a second. */
  mine(blocks: number): Promise<void>;
  /**
   * Mines the next transaction that a page sends, and no block after it. What the page then shows can't pass before the test has
   * seen it.
   */
  pauseAfterNextTransaction(page: Page): Promise<void>;
  /** Moves the chain's clock for good. Data providers refuse people whose clock is five minutes behind it, so keep it short. */
  skip(seconds: number): Promise<void>;
  /** Holds the base fee at this price per gas. */
  holdBaseFee(wei: bigint): Promise<void>;
  /** Resumes mining at the usual fee. */
  restore(): Promise<void>;
};

/** Takes control of a market's chain. */
export function controlChain({ rpc, client, setMining }: JobMarket): Chain {
  const node = createTestClient({ mode: "hardhat", transport: http(rpc) });
  const setBaseFee = (baseFeePerGas: bigint): Promise<void> => node.setNextBlockBaseFeePerGas({ baseFeePerGas });
  const pause = (): Promise<void> => setMining(false);
  const resume = (): Promise<void> => setMining(true);
  const mine = async (blocks: number): Promise<void> => {
    // `hardhat_mine` would leave out the parent hashes that the app checks.
    for (let mined = 0; mined < blocks; mined++) await node.request({ method: "evm_mine", params: undefined });
  };
  let releaseBaseFee: (() => Promise<void>) | undefined;
  return {
    pause,
    resume,
    mine,
    async pauseAfterNextTransaction(page) {
      let isDone = false;
      await page.route(rpc, async (route) => {
        if (isDone || !route.request().postData()?.includes("eth_sendRawTransaction")) return await route.fallback();
        isDone = true;
        await pause();
        const response = await route.fetch();
        await mine(1);
        await route.fulfill({ response });
      });
    },
    async skip(seconds) {
      await node.increaseTime({ seconds });
      await mine(1);
    },
    async holdBaseFee(wei) {
      const { baseFeePerGas: usual } = await client.getBlock();
      let setting = setBaseFee(wei);
      await setting;
      const unwatch = client.watchBlockNumber({
        onBlockNumber: () => {
          setting = setBaseFee(wei);
        },
      });
      releaseBaseFee = async () => {
        unwatch();
        await setting;
        await setBaseFee(usual ?? 0n);
      };
    },
    async restore() {
      await releaseBaseFee?.();
      await resume();
    },
  };
}
