import { jobOrdersAbi } from "@quorate/abi";
import { getChainTimeouts, getPollIntervalMs } from "@quorate/chain";
import { type Address, FatalError, type Hex, pause } from "@quorate/core";
import { BaseError, isAddressEqual, keccak256, type PublicClient } from "viem";
import type { Network } from "../client/network.ts";
import { jobOrdersV1Build } from "../legacy/job-orders-v1.ts";
import { deploysBuild, matchesBuild } from "./build.ts";
import { jobMarketBuild, jobOrdersBuild, poseidonBuild, queryMarketBuild } from "./generated/builds.ts";

/** The market's minimum and maximum window in seconds: the widest range that the contracts allow on a real chain. */
export const MARKET_WINDOWS = [300, 604_800] as const;

/** The verification result for one contract. */
export type Finding = {
  readonly contract: string;
  readonly address: Address;
  /** How many RPC endpoints confirm it. 0 if none can tell. */
  readonly confirmedBy: number;
};

type Check = Omit<Finding, "confirmedBy"> & {
  /** What is wrong with the code: false if nothing, undefined if it can't be determined. */
  judge(node: PublicClient, code: Hex): Promise<string | false | undefined>;
};

/** How often to poll for a contract. An RPC endpoint may be a few blocks behind its deployment. */
const MAX_POLLS = 5;

/**
 * Verifies the network's contracts against each RPC endpoint. A market must have been created by this version's
 * constructor, which determines all its code and storage. A verifier must have a code hash that the network lists.
 *
 * @param nodes The endpoints, each with its name for messages.
 * @throws FatalError `BYTECODE_DIFFERS`, `CONTRACT_MISSING`
 */
export async function verifyContracts(
  network: Network,
  nodes: readonly (readonly [name: string, node: PublicClient])[],
  signal?: AbortSignal,
): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  for (const check of listChecks(network)) {
    const { contract, address } = check;
    for (let poll = 1; ; poll++) {
      const replies = await Promise.all(nodes.map(([name, node]) => askEndpoint(check, name, node)));
      const confirmedBy = replies.filter((reply) => reply === "confirmed").length;
      const isMissing = confirmedBy === 0 && replies.includes("missing");
      if (!isMissing) {
        findings.push({ contract, address, confirmedBy });
        break;
      }

      if (poll === MAX_POLLS) {
        throw new FatalError(
          "CONTRACT_MISSING",
          `There's no ${contract} at ${address} on chain ${network.chainId}. Check that your RPC endpoint is up to ` +
            "date. If it was deployed on a test chain that is gone, deploy again under another name.",
        );
      }
      await pause(getPollIntervalMs(getChainTimeouts(network.chainId)), signal);
    }
  }
  return findings;
}

/** Checks a contract at one endpoint. Code that differs is an error, whatever the other endpoints say. */
async function askEndpoint(
  { contract, address, judge }: Check,
  name: string,
  node: PublicClient,
): Promise<"confirmed" | "missing" | "unknown"> {
  try {
    const code = await node.getCode({ address });
    if (code === undefined) return "missing";

    const wrong = await judge(node, code);
    if (typeof wrong !== "string") return wrong === false ? "confirmed" : "unknown";
    throw new FatalError(
      "BYTECODE_DIFFERS",
      `The ${contract} at ${address} ${wrong}, says ${name}. Don't pay in. ` +
        "Ask whoever deployed it which version of Quorate they used.",
      { docsPath: "operate/deploy.md#verify-a-deployment" },
    );
  } catch (error) {
    // Pruned nodes forget old transactions.
    if (error instanceof BaseError) return "unknown";
    throw error;
  }
}

/** A warning about contracts that {@link verifyContracts} couldn't confirm, or undefined if it confirmed all. */
export function describeUnconfirmed({ deployments }: Network, findings: readonly Finding[]): string | undefined {
  const open = findings.filter(({ confirmedBy }) => confirmedBy === 0).map(({ contract }) => `the ${contract}`);
  if (open.length === 0) return undefined;
  return `Couldn't check ${new Intl.ListFormat("en").format(open)} in full, so don't pay in unless you trust whoever deployed it. ${
    deployments === undefined
      ? "A full check takes the network file that quorate network deploy wrote."
      : "Your RPC endpoints don't show the deployment. Ask one that keeps old transactions: quorate network verify-bytecode --rpc URL"
  }`;
}

const OTHER_CODE = "doesn't have the code this version deploys";

function listChecks({
  market,
  queryMarket,
  jobOrders,
  jobOrdersDeployment,
  previousJobOrders,
  previousJobOrdersDeployment,
  deployments,
  verifiers,
  verifierAddresses = {},
}: Network): readonly Check[] {
  const checkDeployment = (
    contract: string,
    address: Address,
    isKnown: (code: Hex) => boolean,
    hash: Hex | undefined,
    isOurs: (input: Hex, node: PublicClient) => Promise<boolean>,
  ): Check => ({
    contract,
    address,
    async judge(node, code) {
      if (!isKnown(code)) return OTHER_CODE;
      if (hash === undefined) return undefined;

      const { to, input } = await node.getTransaction({ hash });
      const { status, contractAddress } = await node.getTransactionReceipt({ hash });
      if (to || status !== "success" || !contractAddress || !isAddressEqual(contractAddress, address))
        return `wasn't made by transaction ${hash}`;
      return !(await isOurs(input, node)) && OTHER_CODE;
    },
  });

  const isQueryMarket = async (input: Hex, node: PublicClient): Promise<boolean> => {
    const poseidon: Address = `0x${input.slice(2).slice(-40).padStart(40, "0")}`;
    return (
      deploysBuild(input, queryMarketBuild, [...MARKET_WINDOWS, poseidon]) &&
      keccak256((await node.getCode({ address: poseidon })) ?? "0x") === poseidonBuild.runtimeHash
    );
  };

  const checkOrders = (contract: string, address: Address, hash: Hex | undefined): Check => {
    const builds = [jobOrdersBuild, jobOrdersV1Build];
    const isKnown = (code: Hex): boolean => builds.some((build) => matchesBuild(code, build));
    const isOurs = async (input: Hex): Promise<boolean> => builds.some((build) => deploysBuild(input, build, [market]));
    const check = checkDeployment(contract, address, isKnown, hash, isOurs);
    return {
      ...check,
      async judge(node, code) {
        // It sends every deposit to its market, so check that even without the transaction.
        const served = isKnown(code)
          ? await node.readContract({ address, abi: jobOrdersAbi, functionName: "market" })
          : market;
        return isAddressEqual(served, market) ? await check.judge(node, code) : `belongs to the market ${served}`;
      },
    };
  };

  const checks = [
    checkDeployment(
      "job market",
      market,
      (code) => matchesBuild(code, jobMarketBuild),
      deployments?.market,
      async (input) => deploysBuild(input, jobMarketBuild, MARKET_WINDOWS),
    ),
  ];
  if (jobOrders !== undefined) checks.push(checkOrders("order contract", jobOrders, jobOrdersDeployment));
  if (previousJobOrders !== undefined)
    checks.push(checkOrders("previous order contract", previousJobOrders, previousJobOrdersDeployment));

  if (queryMarket !== undefined) {
    const isKnown = (code: Hex): boolean => matchesBuild(code, queryMarketBuild);
    checks.push(checkDeployment("query market", queryMarket, isKnown, deployments?.queryMarket, isQueryMarket));
  }

  for (const [circuit, address] of Object.entries(verifierAddresses)) {
    checks.push({
      contract: `verifier of ${circuit}`,
      address,
      judge: async (_, code) =>
        verifiers?.[circuit]?.includes(keccak256(code)) !== true && "doesn't have the code hash the network names",
    });
  }
  return checks;
}
