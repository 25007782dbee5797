import {
  type Artifact,
  DeploymentResultType,
  deploy,
  type IgnitionModule,
  type IgnitionModuleResult,
} from "@nomicfoundation/ignition-core";
import {
  jobMarketArtifact,
  jobOrdersArtifact,
  mortgageDeskArtifact,
  queryMarketArtifact,
  scorecardVerifierArtifact,
  sealedAnswerVerifierArtifact,
  testTokenArtifact,
} from "@quorate/abi/artifacts";
import { type Address, FatalError } from "@quorate/core/internal";
import { deployDrawRegistry } from "@quorate/sdk/internal/draws";
import { deployResultRegistry } from "@quorate/sdk/internal/links";
import { createPublicClient, createWalletClient, http, type PublicClient } from "viem";
import developmentVerifiersModule from "./ignition/modules/development-verifiers.ts";
import jobMarketModule from "./ignition/modules/job-market.ts";
import jobOrdersModule from "./ignition/modules/job-orders.ts";
import mortgageDeskModule from "./ignition/modules/mortgage-desk.ts";
import queryMarketModule from "./ignition/modules/query-market.ts";
import testTokenModule from "./ignition/modules/test-token.ts";
import { DECIMALS, TEST_TOKENS } from "./organizations.ts";

/** The addresses of a local market's contracts. */
export type Deployment = {
  readonly chainId: number;
  readonly market: Address;
  /** The contract through which other contracts order jobs. */
  readonly jobOrders?: Address;
  /** The token that the demo scenarios pay in. */
  readonly token: Address;
  /** Every token that the providers accept, by symbol. */
  readonly tokens: Readonly<Record<string, Address>>;
  /** The block to start reading events from. */
  readonly fromBlock: number;
};

/** The minimum and maximum window that the local market accepts, in seconds. */
export const localWindows: { readonly min: number; readonly max: number } = { min: 5, max: 604_800 };

const artifacts: Readonly<Record<string, Artifact>> = {
  JobMarket: jobMarketArtifact,
  JobOrders: jobOrdersArtifact,
  MortgageDesk: mortgageDeskArtifact,
  QueryMarket: queryMarketArtifact,
  ScorecardVerifier: scorecardVerifierArtifact,
  SealedAnswerVerifier: sealedAnswerVerifierArtifact,
  TestToken: testTokenArtifact,
};

type RpcProvider = {
  request(args: { readonly method: string; readonly params?: readonly unknown[] | object }): Promise<unknown>;
};

function rpcProvider(url: string): RpcProvider {
  let id = 0;
  return {
    async request({ method, params }) {
      const response = await fetch(url, {
        method: "POST",
        headers: { "content-type": "application/json" },
        body: JSON.stringify({ jsonrpc: "2.0", id: ++id, method, params: params ?? [] }),
      });
      const answer = (await response.json()) as { result?: unknown; error?: { message: string } };
      if (answer.error !== undefined) throw new Error(answer.error.message);
      return answer.result;
    },
  };
}

/**
 * Deploys the job market, `JobOrders`, the test tokens and the two registries from a local chain's unlocked accounts.
 *
 * @param deploymentDir - The folder for Hardhat Ignition's journal, from which an interrupted deployment resumes.
 * @returns The addresses, and the block before the first deployment transaction.
 * @throws FatalError `DEPLOYMENT_FAILED` with Ignition's reasons.
 */
export async function deployMarket(rpcUrl: string, deploymentDir: string): Promise<Deployment> {
  const { chainId, fromBlock, account, deployModule } = await createDeployer(rpcUrl, deploymentDir);
  const { jobMarket } = await deployModule(jobMarketModule, { JobMarket: getWindowLimits(chainId) });
  const tokens: Record<string, Address> = {};
  for (const { name, symbol } of TEST_TOKENS) {
    const parameters = { TestToken: { name, symbol, decimals: DECIMALS } };
    const { testToken } = await deployModule(testTokenModule, parameters, symbol);
    tokens[symbol] = testToken as Address;
  }
  // From the last account: the other addresses follow from the first one's nonces, and users have saved them.
  const other = await createDeployer(rpcUrl, deploymentDir, -1);
  const { jobOrders } = await other.deployModule(jobOrdersModule, { JobOrders: { market: jobMarket as Address } });
  const connect = (sender: typeof account) => ({
    public: createPublicClient({ transport: http(rpcUrl), pollingInterval: 200 }) as PublicClient,
    wallet: createWalletClient({ account: sender, transport: http(rpcUrl) }),
    chainId,
    market: jobMarket as Address,
  });
  await deployDrawRegistry(connect(account));
  await deployResultRegistry(connect(other.account));
  const token = tokens[TEST_TOKENS[0].symbol] as Address;
  return { chainId, market: jobMarket as Address, jobOrders: jobOrders as Address, token, tokens, fromBlock };
}

export type QueryDeployment = {
  /** The query market. */
  readonly market: Address;
  /** The verifiers for the development keys, by circuit. */
  readonly verifiers: Readonly<Record<"sealed-answer" | "scorecard", Address>>;
};

/**
 * Deploys the query market and the verifiers to a local chain.
 *
 * @throws FatalError `DEPLOYMENT_FAILED`
 */
export async function deployQueryMarket(rpcUrl: string, deploymentDir: string): Promise<QueryDeployment> {
  const { chainId, deployModule } = await createDeployer(rpcUrl, deploymentDir);
  const { queryMarket } = await deployModule(queryMarketModule, { QueryMarket: getWindowLimits(chainId) });
  const { sealedAnswerVerifier, scorecardVerifier } = await deployModule(developmentVerifiersModule, {});
  return {
    market: queryMarket as Address,
    verifiers: { "sealed-answer": sealedAnswerVerifier as Address, scorecard: scorecardVerifier as Address },
  };
}

/** The fields of `MortgageDesk.Policy`. */
export type DeskPolicy = {
  readonly market: Address;
  readonly lender: Address;
  readonly provider: Address;
  readonly verifier: Address;
  readonly attribute: bigint;
  readonly minimum: bigint;
  /** Seconds. */
  readonly maxAge: number;
};

/**
 * Deploys the example contract that acts on an answer.
 *
 * @throws FatalError `DEPLOYMENT_FAILED`
 */
export async function deployDesk(rpcUrl: string, deploymentDir: string, policy: DeskPolicy): Promise<Address> {
  const { deployModule } = await createDeployer(rpcUrl, deploymentDir);
  const { mortgageDesk } = await deployModule(mortgageDeskModule, { MortgageDesk: policy });
  return mortgageDesk as Address;
}

type Parameters = Readonly<Record<string, Readonly<Record<string, number | bigint | string>>>>;

type Deployer = {
  readonly chainId: number;
  readonly fromBlock: number;
  readonly account: Address;
  /**
   * Returns addresses by the module's result names. A module that is deployed several times needs a folder for each.
   */
  deployModule(
    ignitionModule: IgnitionModule<string, string, IgnitionModuleResult<string>>,
    parameters: Parameters,
    folder?: string,
  ): Promise<Readonly<Record<string, Address | undefined>>>;
};

/** On a chain that the market considers real, it rejects windows under five minutes. */
const getWindowLimits = (chainId: number): { readonly minWindow: number; readonly maxWindow: number } => ({
  minWindow: chainId === 31_337 ? localWindows.min : 300,
  maxWindow: localWindows.max,
});

async function createDeployer(rpcUrl: string, deploymentDir: string, accountIndex = 0): Promise<Deployer> {
  const provider = rpcProvider(rpcUrl);
  const chainId = Number(await provider.request({ method: "eth_chainId" }));
  const fromBlock = Number(await provider.request({ method: "eth_blockNumber" }));
  const accounts = (await provider.request({ method: "eth_accounts" })) as string[];
  const deployer = accounts.at(accountIndex);
  if (deployer === undefined) {
    throw new FatalError(
      "DEPLOYMENT_FAILED",
      `The chain at ${rpcUrl} has no unlocked account: the local market only works on the chain it starts itself.`,
    );
  }
  return {
    chainId,
    fromBlock,
    account: deployer as Address,
    async deployModule(ignitionModule, deploymentParameters, folder = ignitionModule.id) {
      const result = await deploy({
        config: { requiredConfirmations: 1, blockPollingInterval: 200 },
        artifactResolver: {
          async loadArtifact(name: string): Promise<Artifact> {
            const artifact = artifacts[name];
            if (artifact === undefined) throw new FatalError("DEPLOYMENT_FAILED", `There is no artifact of ${name}.`);
            return artifact;
          },
          getBuildInfo: async () => undefined,
        },
        // biome-ignore lint/suspicious/noExplicitAny: the type that Ignition demands
        provider: provider as { request(args: unknown): Promise<any> },
        deploymentDir: `${deploymentDir}/${folder}`,
        ignitionModule,
        deploymentParameters: { ...deploymentParameters },
        accounts,
        defaultSender: deployer,
      });
      if (result.type !== DeploymentResultType.SUCCESSFUL_DEPLOYMENT) {
        throw new FatalError(
          "DEPLOYMENT_FAILED",
          `Ignition did not deploy ${ignitionModule.id}: ${JSON.stringify(result)}`,
        );
      }
      return Object.fromEntries(
        Object.entries(ignitionModule.results).map(([name, future]) => [
          name,
          result.contracts[future.id]?.address as Address | undefined,
        ]),
      );
    },
  };
}
