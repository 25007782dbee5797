/** A mock market without a chain, for testing sites that show or check results. Requires `@quorate/receipt-check`. */

export { type TestPersonName, testPeople } from "../checks/test-people.ts";
export { type MockChecks, mockChecks } from "./checks.ts";
export { type MockCertificateOptions, type MockJobMarket, mockJobMarket } from "./job-market.ts";
export { testWallet } from "./test-wallet.ts";
