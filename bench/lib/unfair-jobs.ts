// Unfair jobs, settled on a local market by its rules, and what four checkers say of them.
import { jobMarketAbi } from "@quorate/abi";
import {
  commitmentOf,
  derivePackageKeys,
  hashTerms,
  jobIdOf,
  Outcome,
  offerTypes,
  openingOf,
  Role,
  resultHashOf,
  signedCommitmentTypes,
  termsOf,
  typedDomain,
  utf8,
} from "@quorate/core/internal";
import type { Certificate, CertificateShows, MarketClient } from "@quorate/sdk";
import { buildRequest, type PreparedPackage } from "@quorate/sdk/internal/steps";
import { encodeFunctionData, type Hex, hexToBytes } from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { showPackage } from "../../packages/sdk/src/jobs/steps/results/show-package.ts";
import type { WebMarket } from "../../test/e2e/web/support/local-market.ts";
import { marketClient, seedRequester } from "../../test/e2e/web/support/seed.ts";
import { findMisleading, type UnfairJob, unfairJobs } from "../../test/integration/sdk/unfair-jobs.ts";
import type { Reader } from "./certificate-reader.ts";
import { pickCases, pickSize } from "./options.ts";
import { type Organizer, unfairDraws } from "./unfair-draws.ts";

/** Concurrent jobs. A job spends most of its time waiting for blocks. */
const CONCURRENCY = 5;

/** Counts the kinds of unfair job. `misled` has a line for each kind and checker that misled the reader. */
export async function measureUnfairJobs(local: WebMarket, reader: Reader) {
  // The faucet sends from one account.
  let funding: Promise<unknown> = Promise.resolve();
  async function newRequester() {
    const seeding = funding.then(() => seedRequester(local));
    funding = seeding;
    const requester = await seeding;
    return { requester, client: marketClient(local, local.network.market, (await requester.user()).privateKey) };
  }

  async function settle(makeJob: (organizer: Organizer) => UnfairJob) {
    const { requester, client } = await newRequester();
    const newClient = async () => (await newRequester()).client;
    const job = makeJob({ client, newClient, beaconRelays: local.network.relays });
    const prepared = await job.prepare();
    const certificate = job.hasOwnProviders
      ? await settleAlone(local, client, prepared, job.shows)
      : await requester.sdk.certify(await requester.settleJob(prepared), { shows: job.shows });
    return { job, certificate: job.edit?.(certificate) ?? certificate };
  }

  // A smoke run has a draw that is refused, a job that is accepted with a caveat, and one without real providers.
  const draws = pickSize(unfairDraws, unfairDraws.slice(2, 3));
  const jobs = pickCases(unfairJobs, [
    "the result poses as the verdict",
    "the providers are the requester's own accounts",
  ]);
  const kinds = [...draws, ...jobs.map((job) => () => job)];
  const misled: string[] = [];
  for (let first = 0; first < kinds.length; first += CONCURRENCY) {
    for (const { job, certificate } of await Promise.all(kinds.slice(first, first + CONCURRENCY).map(settle))) {
      const answers = await reader.ask(certificate);
      for (const [checker, reading] of Object.entries(answers)) {
        const how = findMisleading(job, reading);
        if (how !== undefined) misled.push(`${job.name} (${checker}): ${how}`);
      }
      console.log(`${job.name}: ${answers.sdk?.sentence}`);
    }
  }
  return { count: kinds.length, misled };
}

/** Three new keys without money offer for free, and agree on a result that no program gave. */
async function settleAlone(
  { token }: WebMarket,
  { public: node, wallet, chainId, market }: MarketClient,
  prepared: PreparedPackage,
  shows: CertificateShows,
): Promise<Certificate> {
  if (wallet?.account === undefined) throw new TypeError("the requester has no wallet");
  const { account, chain } = wallet;
  const send = async (data: Hex): Promise<number> => {
    const hash = await wallet.sendTransaction({ account, chain, to: market, data });
    return Number((await node.waitForTransactionReceipt({ hash })).blockNumber);
  };
  const abi = jobMarketAbi;
  const domain = typedDomain({ chainId, market });
  const salt = generatePrivateKey();
  const jobOptions = { token, priceCeiling: 1n, bond: 0n, carrierFee: 0n, spares: 0 };
  const now = Number((await node.getBlock()).timestamp);
  const request = buildRequest({ wishes: jobOptions, prepared, requester: account.address, encryptionKey: salt, now });
  const jobId = jobIdOf(request, { chainId, market });
  const keys = [1, 2, 3].map(() => privateKeyToAccount(generatePrivateKey()));
  const offers = await Promise.all(
    keys.map(async (key) => {
      const message = {
        jobId,
        provider: key.address,
        price: 0n,
        encryptionKey: salt,
        roles: Role.Seat,
        expiry: request.expiry,
      };
      const signature = await key.signTypedData({ domain, types: offerTypes, primaryType: "Offer", message });
      return { ...message, keyWrap: "0x" as Hex, signature };
    }),
  );
  const opened = await send(encodeFunctionData({ abi, functionName: "open", args: [request, 0, offers] }));

  const terms = termsOf(request, 0, offers);
  const result = utf8("Gus wins.\n");
  const resultHash = resultHashOf(hexToBytes(salt), result);
  const seats = await Promise.all(
    keys.map(async (key, place) => {
      const vote = { jobId, provider: key.address, outcome: Outcome.Ok, resultHash, salt };
      const commitment = commitmentOf(vote, { chainId, market });
      const message = { jobId, termsHash: hashTerms(terms), provider: key.address, commitment };
      const signature = await key.signTypedData({
        domain,
        types: signedCommitmentTypes,
        primaryType: "SignedCommitment",
        message,
      });
      return { placed: { place, commitment, signature }, opening: openingOf(place, vote) };
    }),
  );
  const [placed, openings] = [seats.map((seat) => seat.placed), seats.map((seat) => seat.opening)];
  await send(encodeFunctionData({ abi, functionName: "commitBySig", args: [jobId, terms, placed] }));
  const settled = await send(
    encodeFunctionData({ abi, functionName: "reveal", args: [jobId, terms, placed, openings] }),
  );

  const { contentKey } = derivePackageKeys(prepared.packageKey);
  const shown = shows === "result" ? {} : { package: showPackage(contentKey, prepared.package, shows) };
  return {
    version: 1,
    chainId,
    market,
    request,
    resultKey: salt,
    result,
    ...shown,
    blocks: { opened, settled },
  };
}
