// Mock markets and test accounts, for the tests of applications.

export { type TestPersonName, testPeople } from "../../queries/checks/test-people.ts";
export { type MockChecks, mockChecks } from "./checks.ts";
export type { MockCertificateOptions } from "./job-market.ts";
export { type MockJobMarket, mockJobMarket } from "./job-market.ts";
export { testWallet } from "./test-wallet.ts";
