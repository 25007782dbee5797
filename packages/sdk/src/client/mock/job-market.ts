import { jobMarketAbi } from "@quorate/abi";
import {
  checkOptions,
  derivePackageKeys,
  JobStatus,
  jobIdOf,
  type MarketDomain,
  Outcome,
  type Request,
  resultHashOf,
  sealDataNote,
  utf8,
  Verdict,
} from "@quorate/core/internal";
import { mockNode, type NodeCall } from "@quorate/receipt-check/internal/testing";
import {
  type Address,
  createPublicClient,
  decodeFunctionData,
  encodeAbiParameters,
  encodeEventTopics,
  encodeFunctionResult,
  getAbiItem,
  type Hex,
  hexToBytes,
  numberToHex,
  type PublicClient,
} from "viem";
import { buildRequest } from "../../jobs/steps/request/build-request.ts";
import { listShownShared, showPackage } from "../../jobs/steps/results/show-package.ts";
import type { PreparedPackage } from "../../programs/make-package.ts";
import {
  type Certificate,
  type CertificateShows,
  encodeCertificate,
  type ShownPackage,
} from "../../verify/parse/certificate.ts";

/** Options for a mock certificate. */
export type MockCertificateOptions = {
  /**
   * `good` (the default) passes the check, `forged` has a different result than the market accepted, and `undone` has a
   * settlement that was lost in a reorg.
   */
  readonly kind?: "good" | "forged" | "undone" | undefined;
  /** The program and data to show, from `makePackage`. Without it, the certificate shows only the result. */
  readonly prepared?: PreparedPackage | undefined;
  /** How much of `prepared` it shows. Default `everything`. */
  readonly shows?: CertificateShows | undefined;
  readonly title?: string | undefined;
};

/** A mock job market for testing a site. See {@link mockJobMarket}. */
export type MockJobMarket = {
  /** For `checkCertificate` and the `<quorate-result>` element. */
  readonly accepts: MarketDomain;
  /** Who requests every job, for `accepts.requester`. */
  readonly requester: Address;
  /** Who computes every job, for `accepts.providers`. */
  readonly providers: readonly Address[];
  /** Use instead of `rpc` to read its chain. */
  readonly client: PublicClient;
  /** Serves its chain locally until the process exits, and returns two URLs for `rpc`. Node.js only. */
  listen(): Promise<readonly string[]>;
  /** Returns the content of a certificate file. */
  certificate(result: string | Uint8Array, options?: MockCertificateOptions): string;
};

function show({ packageKey, package: pkg }: PreparedPackage, shows: Exclude<CertificateShows, "result">): ShownPackage {
  const { contentKey } = derivePackageKeys(packageKey);
  const shown = showPackage(contentKey, sealDataNote(pkg, contentKey), shows);
  const names = listShownShared(pkg.manifest).map(([name]) => name);
  const shared = [...pkg.files].filter(([name]) => names.includes(name));
  return shared.length === 0 ? shown : { ...shown, shared: Object.fromEntries(shared) };
}

type Settled = { readonly jobId: Hex; readonly request: Request; readonly resultHash: Hex };

const MARKET = `0x${"b1".padStart(40, "0")}` as const;
const CHAIN_ID = 31_337;
const PROVIDERS = [1, 2, 3].map((n): Address => `0x${`a${n}`.padStart(40, "0")}`);
const BLOCKS = { opened: 1, settled: 2 };
const WORD = numberToHex(1, { size: 32 });

/** The market's logs for opening and settling the job. */
function makeLogs({
  jobId,
  request,
  resultHash,
}: Settled): readonly { readonly topics: readonly unknown[]; readonly data: Hex; readonly blockNumber: Hex }[] {
  const [opened, settled] = [
    getAbiItem({ abi: jobMarketAbi, name: "JobOpened" }),
    getAbiItem({ abi: jobMarketAbi, name: "JobSettled" }),
  ];
  const places = PROVIDERS.map((provider) => ({ provider, price: 0n }));
  const results = PROVIDERS.map(() => ({ verdict: Verdict.Aligned, paid: 0n }));
  const ended = [JobStatus.Accepted, Outcome.Ok, resultHash, MARKET, 0n, 0n, results] as const;
  return [
    {
      topics: encodeEventTopics({ abi: [opened], args: { jobId, requester: request.requester } }),
      data: encodeAbiParameters(opened.inputs.slice(2), [request, 0, places, []] as never),
      blockNumber: numberToHex(BLOCKS.opened),
    },
    {
      topics: encodeEventTopics({ abi: [settled], args: { jobId } }),
      data: encodeAbiParameters(settled.inputs.slice(1), ended as never),
      blockNumber: numberToHex(BLOCKS.settled),
    },
  ];
}

/**
 * A mock market for testing a site that checks certificates. It needs no chain, relays or providers. Each certificate
 * that it creates is for a job that three providers agreed on.
 *
 * @example
 * ```ts
 * const market = mockJobMarket();
 * const { verdict } = await checkCertificate(market.certificate("42\n"), market); // "accepted"
 * ```
 */
export function mockJobMarket(): MockJobMarket {
  const jobs: Settled[] = [];
  const accepts = { chainId: CHAIN_ID, market: MARKET };
  // Both endpoints must agree on a block, even if they're asked in different seconds.
  const timestamp = numberToHex(Math.floor(Date.now() / 1_000));

  const readState = (jobId: Hex): Hex => {
    const job = jobs.find((settled) => settled.jobId === jobId);
    const result = {
      phase: job === undefined ? 0 : 2,
      outcome: Outcome.Ok,
      seats: PROVIDERS.length,
      quorum: 2,
      agreeing: PROVIDERS.length,
      // The market only stores this prefix.
      resultHash: (job?.resultHash ?? WORD).slice(0, 2 + 2 * 27) as Hex,
      committed: 0,
      declined: 0,
      opened: 0,
      used: 0,
      classes: 0,
      openedAt: 0,
      lastCommitAt: 0,
      lastDeclineAt: 0,
      bySet: false,
      callbackPending: false,
    };
    return encodeFunctionResult({ abi: jobMarketAbi, functionName: "jobState", result });
  };

  const endpoint = mockNode(({ method, params = [] }: NodeCall) => {
    switch (method) {
      case "eth_chainId":
        return numberToHex(CHAIN_ID);
      case "eth_call": {
        const { data } = params[0] as { readonly data: Hex };
        const { functionName, args } = decodeFunctionData({ abi: jobMarketAbi, data });
        return functionName === "jobState" ? readState(args[0]) : undefined;
      }
      case "eth_getLogs": {
        const { topics, fromBlock, toBlock } = params[0] as Readonly<{
          topics: [Hex, Hex];
          fromBlock: Hex;
          toBlock: Hex;
        }>;
        const isInRange = (block: Hex): boolean =>
          Number(block) >= Number(fromBlock) && Number(block) <= Number(toBlock);
        const job = jobs.find(({ jobId }) => jobId === topics[1]);
        return job === undefined
          ? []
          : makeLogs(job).filter((log) => log.topics[0] === topics[0] && isInRange(log.blockNumber));
      }
      case "eth_getBlockByNumber":
        return {
          number: params[0] === "latest" ? numberToHex(BLOCKS.settled) : params[0],
          timestamp,
          transactions: [],
        };
      default:
        return undefined;
    }
  });

  const market: MockJobMarket = {
    accepts,
    requester: MARKET,
    providers: PROVIDERS,
    client: createPublicClient({ transport: endpoint.transport }) as PublicClient,
    listen: endpoint.listen,
    certificate(result, options = {}) {
      checkOptions("certificate", options, {
        kind: { forged: true, good: true, undone: true },
        prepared: true,
        shows: { result: true, program: true, everything: true },
        title: true,
      });
      const { kind = "good", prepared, shows = "everything", title } = options;
      const bytes = typeof result === "string" ? utf8(result) : result;
      const request = buildRequest({
        wishes: { token: MARKET, priceCeiling: 1_000_000n, spares: 0 },
        requester: MARKET,
        prepared: prepared ?? {
          encrypted: { root: WORD, cid: "", blocks: [] },
          contentHash: WORD,
          requirementsHash: WORD,
        },
        encryptionKey: WORD,
        now: Math.floor(Date.now() / 1_000),
      });

      const jobId = jobIdOf(request, accepts);
      // Any 32 bytes work as the result key.
      const resultHash = resultHashOf(hexToBytes(jobId), kind === "forged" ? utf8("another result") : bytes);
      if (kind !== "undone") jobs.push({ jobId, request, resultHash });

      const shown = {
        ...(title === undefined ? {} : { title }),
        ...(prepared === undefined || shows === "result" ? {} : { package: show(prepared, shows) }),
      };
      const certificate: Certificate = {
        version: 1,
        ...accepts,
        request,
        resultKey: jobId,
        result: bytes,
        ...shown,
        blocks: BLOCKS,
      };
      return encodeCertificate(certificate);
    },
  };

  // The market itself can be passed as a check's options, which refuse any other member.
  const hidden = { enumerable: false };
  return Object.defineProperties(market, { requester: hidden, providers: hidden, listen: hidden, certificate: hidden });
}
