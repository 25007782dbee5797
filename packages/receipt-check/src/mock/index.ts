// A mock query market, for the tests of sites that check receipts.

export { type MockQueryMarket, type MockReceiptParameters, mockQueryMarket } from "./query-market.ts";
