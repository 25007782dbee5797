/** A mock market without a chain, for testing sites that show or check results. Requires `@quorate/receipt-check`. */
export { type MockCertificateOptions, type MockJobMarket, mockJobMarket } from "./job-market.ts";
