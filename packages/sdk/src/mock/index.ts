/** For tests of sites that show or check results: a market without a chain. Needs `@quorate/receipt-check` beside the SDK. */
export { type MockCertificateOptions, type MockJobMarket, mockJobMarket } from "./job-market.ts";
