export { addresses, MARKET_DIRECTORY, type MarketAddress } from "./addresses.ts";
export { batchAuctionAbi } from "./batch-auction.ts";
export { drawRegistryAbi } from "./draw-registry.ts";
export { jobMarketAbi } from "./job-market.ts";
export { jobOrdersAbi } from "./job-orders.ts";
export { marketDirectoryAbi } from "./market-directory.ts";
export { queryMarketAbi } from "./query-market.ts";
export { mortgageDeskAbi } from "./mortgage-desk.ts";
export { testTokenAbi } from "./test-token.ts";
