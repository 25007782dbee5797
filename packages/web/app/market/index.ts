export * from "./figures.ts";
export { type HubOptions, spending } from "./hub.ts";
export {
  MarketProvider,
  useChainTime,
  useEachBlock,
  useHub,
  useIsHistoryPartial,
  useMarket,
  useMarketIs,
} from "./market-provider.tsx";
export * from "./model.ts";
export * from "./stage.ts";
