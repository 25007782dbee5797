// Every public function is in one of two tables, so a new one can't ignore its options unnoticed.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { mockQueryMarket } from "@quorate/receipt-check/testing";
import { createRequester, parseTrustPolicy } from "@quorate/sdk/steps";
import { mockChecks, mockJobMarket } from "@quorate/sdk/testing";
import { testAddress } from "@quorate/testkit";
import { createRelayClient } from "@quorate/wire";
import { createPublicClient, custom } from "viem";

type Call = (...given: unknown[]) => unknown;

/** Each call with options, and the positions of the arguments that hold them. */
const WITH_OPTIONS: Readonly<Record<string, readonly number[]>> = {
  ...at([0], "buildInputs connect createDomainClient createFollower createJobClient createLogReader createProver"),
  ...at([0], "createRelayClient createRequester createSafeBatch createSubject createTree encodeApproveToken"),
  ...at([0], "encodeDeposit fileKeyStore fileRunStore fileSubjectStore makePackage packageScript ProcessesAhead"),
  ...at([0], "readJobs reviewConsent selectOffers startRelay startWeb verifyDraw"),
  ...at([1], "approveToken checkReceipt checkRewardJob consentLink deployResultRegistry deposit depositOrderFunds"),
  ...at([1], "depositTokens drawChallenge drawSeed fetchOrigins finishTransaction fundAccount getAccount getFunds"),
  ...at([1], "getJob getOrderState getStanding getToken hashRules openJob placeOrder postgresStore previewRewardClaim"),
  ...at([1], "publishOrderProgram publishRewardLink readAnswerTo readTable receiptLink retryCallback revokeRoot"),
  ...at([1], "rpcTransport runIsolated runPackage sendCall setPublisher settleJob verifyResult viemBlockSource"),
  ...at([1], "announceLink checkCertificate checkLink runLink withdraw withdrawOrderFunds"),
  ...at([2], "cancelJob gatherOffers resumeRun runAgent runDomain runPackageCached waitForSettlement"),
  ...at([3], "previewOwn"),
  ...at([0, 1], "loadProgram"),
  ...at([0, 2], "keepOrder"),
  ...at([1, 2], "estimateJob requestConsent runBatch runJob runQuery runSeries"),
};

/**
 * Functions that only take values, such as a package, a client or a parsed file. The exception is `summarizeResult`:
 * its options only format text, and its package has no dependencies.
 */
const WITHOUT_OPTIONS = `
  argumentsOf browserKeyStore browserRunStore buildHistory challengeMessage chooseRuntime compareNames ContractRefused
  createChoiceReader defineReceiptElement defineResultElement deriveRequesterSecrets deriveResultKey deriveSubjectSecret
  describeReport describeStatement drawTieOrder encodeCertificate encodePackage encodeStatement encodeValue extraFiles
  FatalError fileSendingStore findProgram fromEthersSigner generateRecoveryKey getHolderReward getTrustedProofs
  hasOrderEnded hasPrivateSignatures interpretedBy isLocalChain isQuorateError jobIdOf leafOf limitFees loadRuntime
  logRangeOf markSignaturesPrivate memoryStore mockChecks mockJobMarket mockQueryMarket nameKey nativeFormat
  parseCertificate parseRpcLimitError parseStatement parseTrustPolicy personOf programOfHash QuorateError
  readProgramResult recoverSubjectSecret RetryableError returnedConsent returnedReceipt rewardOf settingsProblem
  signConsent signEnvelope splitNames sqliteStore subjectFromSecret subjectIdOf summarizeResult takesCandidates termsOf testWallet
  toFixedDraw toOrderProgram totalLineAsData withAbiHelpers withInterpreter withRequiredEngine
`.split(/\s+/);

function at(positions: readonly number[], names: string): Record<string, readonly number[]> {
  return Object.fromEntries(names.split(" ").map((name) => [name, positions]));
}

/** The other arguments are empty, so a call that used one before its check would fail in another way. */
async function assertRefuses(name: string, call: Call, position: number): Promise<void> {
  const given = Array.from({ length: 4 }, (_, index) => (index === position ? { stray: 1 } : {}));

  const run = async (): Promise<void> => {
    const result = String(call).startsWith("class") ? Reflect.construct(call, given) : await call(...given);
    if (Symbol.asyncIterator in Object(result)) await Array.fromAsync(result);
  };
  const message = /doesn't take stray .* The nearest name is \w+/;
  await assert.rejects(run, { code: /^(INVALID_OPTIONS|ACCEPTS_INVALID)$/, message }, `${name}, argument ${position}`);
}

const exported = JSON.parse(readFileSync(new URL("../../vectors/exports.json", import.meta.url), "utf8"));

for (const entry of Object.keys(exported)) {
  test(`every call of ${entry} refuses an unknown option`, async () => {
    for (const [name, call] of Object.entries(await import(`@quorate/${entry}`))) {
      if (typeof call !== "function" || WITHOUT_OPTIONS.includes(name)) continue;

      const positions = WITH_OPTIONS[name] ?? assert.fail(`${name} is in neither table`);
      for (const position of positions) await assertRefuses(name, call as Call, position);
    }
  });
}

const domain = { chainId: 31_337, market: testAddress(1) };
const relays = createRelayClient({ urls: ["http://127.0.0.1:9"], domain });
const requester = createRequester({
  client: { ...domain, public: createPublicClient({ transport: custom({ request: assert.fail }) }) },
  relays,
  sources: [],
  keyStore: {},
  trustPolicy: parseTrustPolicy({ version: 1 }),
} as never);

for (const [owner, object, methods] of [
  [
    "a requester",
    requester,
    {
      ...at([0], "findJobs"),
      ...at([1], "certify collectOffers fetchPackage fetchResult resume watchJob"),
      ...at([2], "diagnoseOffers openJob selectOffers"),
      ...at([0, 1], "requestJob"),
      ...at([1, 2], "continueRequest"),
    },
  ],
  [
    "a relay client",
    relays,
    {
      ...at([0], "listProfiles status"),
      ...at([1], "getBlock getProfile list listTerms publish putPresence putProfile putTerms subscribe"),
      ...at([2], "putBlock"),
    },
  ],
  [
    "the mock checks",
    mockChecks(),
    { ...at([0], "finishChecks startCheck"), ...at([1], "cancelCheck eraseCheck finishCheck") },
  ],
  ["the mock job market", mockJobMarket(), at([1], "certificate")],
  ["the mock query market", mockQueryMarket(), at([0], "receipt")],
] as const) {
  test(`the methods of ${owner} refuse an unknown option`, async () => {
    for (const [name, positions] of Object.entries(methods))
      for (const position of positions) await assertRefuses(name, Reflect.get(object, name), position);
  });
}

test("certify refuses an unknown value", async () => {
  await assert.rejects(requester.certify("0x01", { shows: "all" as never }), /"all" for shows/);
});
