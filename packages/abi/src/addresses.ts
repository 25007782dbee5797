/** Where the markets are deployed. */
export type MarketAddress = {
  readonly jobMarket: `0x${string}`;
  /** Block from which the job market's events are read. */
  readonly deployedAtBlock: number;
  readonly queryMarket?: `0x${string}`;
  /** Block from which the query market's events are read. */
  readonly queryMarketDeployedAtBlock?: number;
};

/** Known markets by chain id. */
export const addresses: Readonly<Record<number, MarketAddress>> = {};

/** The address of `MarketDirectory` on every chain. */
export const MARKET_DIRECTORY: `0x${string}` = "0xC9C315F922617089AeC2A7AEb3Eb2C6182437546";
