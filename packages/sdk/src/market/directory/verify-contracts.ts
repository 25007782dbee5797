import { jobMarketAbi, jobOrdersAbi, queryMarketAbi } from "@quorate/abi";
import { getChainTimeouts, getPollIntervalMs } from "@quorate/chain/internal";
import { type Address, FatalError, type Hex, pause } from "@quorate/core/internal";
import { BaseError, isAddressEqual, keccak256, type PublicClient } from "viem";
import type { Network } from "../../chain/clients/network.ts";
import { deploysBuild, matchesBuild } from "./build.ts";
import { isCreator } from "./deployment.ts";
import { createDeploymentFinder } from "./find-deployment.ts";
import { jobMarketBuild, jobOrdersBuild, poseidonBuild, queryMarketBuild } from "./generated/builds.ts";
import { jobOrdersV1Build } from "./job-orders-v1.ts";

/** The market's minimum and maximum window in seconds: the widest range that the contracts allow on a real chain. */
export const MARKET_WINDOWS = [300, 604_800] as const;

/** The verification result for one contract. */
export type Finding = {
  readonly contract: string;
  readonly address: Address;
  /** How many RPC endpoints confirm it. 0 if none can tell. */
  readonly confirmedBy: number;
  /** Set if none confirms it, although its code is right. What its constructor stored is then unknown. */
  readonly isCodeOnly?: true;
};

type Check = Pick<Finding, "contract" | "address"> & {
  /** What is wrong with the contract: false if nothing, undefined if its code is right but its deployment unknown. */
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
        const isCodeOnly = confirmedBy === 0 && replies.includes("code only");
        findings.push({ contract, address, confirmedBy, ...(isCodeOnly && { isCodeOnly }) });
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
): Promise<"confirmed" | "code only" | "missing" | "unknown"> {
  try {
    const code = await node.getCode({ address });
    if (code === undefined) return "missing";

    const wrong = await judge(node, code);
    if (typeof wrong !== "string") return wrong === false ? "confirmed" : "code only";
    throw new FatalError(
      "BYTECODE_DIFFERS",
      `The ${contract} at ${address} ${wrong}, says ${name}. Don't pay in. ` +
        "Ask whoever deployed it which version of Quorate they used.",
      { docsPath: "operate/deploy.md#verify-a-deployment" },
    );
  } catch (error) {
    if (error instanceof BaseError) return "unknown";
    throw error;
  }
}

/** A warning about contracts that {@link verifyContracts} couldn't confirm, or undefined if it confirmed all. */
export function describeUnconfirmed({ deployments }: Network, findings: readonly Finding[]): string | undefined {
  const open = findings.filter(({ confirmedBy }) => confirmedBy === 0);
  if (open.length === 0) return undefined;

  const names = new Intl.ListFormat("en").format(open.map(({ contract }) => `the ${contract}`));
  const warning = `Couldn't check ${names} in full, so don't pay in unless you trust whoever deployed it.`;
  if (open.some(({ isCodeOnly }) => isCodeOnly !== true))
    return `${warning} Your RPC endpoints didn't answer. Try again with: quorate network verify-bytecode`;

  const gap = "The code is right, but only the deployment shows whether it began with false balances.";
  const remedy =
    deployments === undefined
      ? "A full check takes the network file that quorate network deploy wrote."
      : "Your RPC endpoints don't show it. Ask one that keeps old transactions: quorate network verify-bytecode --rpc URL";
  return `${warning} ${gap} ${remedy}`;
}

const OTHER_CODE = "doesn't have the code this version deploys";

/** How to recognize one of this version's contracts. */
type Marks = {
  isKnown(code: Hex): boolean;
  /** Judges the input of the transaction that deployed it. */
  isOurs(input: Hex, node: PublicClient): Promise<boolean>;
  /** Judges the constructor's arguments as the contract reports them, for want of that transaction. */
  hasOurSettings?(node: PublicClient): Promise<boolean>;
};

async function hasMarketWindows(node: PublicClient, address: Address): Promise<boolean> {
  // Both markets have these functions.
  const read = (functionName: "minWindow" | "maxWindow") =>
    node.readContract({ address, abi: jobMarketAbi, functionName });
  const windows = await Promise.all([read("minWindow"), read("maxWindow")]);
  return windows.every((seconds, index) => Number(seconds) === MARKET_WINDOWS[index]);
}

async function isPoseidon(node: PublicClient, address: Address): Promise<boolean> {
  return keccak256((await node.getCode({ address })) ?? "0x") === poseidonBuild.runtimeHash;
}

function getJobMarketMarks(address: Address): Marks {
  return {
    isKnown: (code) => matchesBuild(code, jobMarketBuild),
    isOurs: async (input) => deploysBuild(input, jobMarketBuild, MARKET_WINDOWS),
    hasOurSettings: (node) => hasMarketWindows(node, address),
  };
}

function getQueryMarketMarks(address: Address): Marks {
  return {
    isKnown: (code) => matchesBuild(code, queryMarketBuild),
    async isOurs(input, node) {
      const poseidon: Address = `0x${input.slice(2).slice(-40).padStart(40, "0")}`;
      return deploysBuild(input, queryMarketBuild, [...MARKET_WINDOWS, poseidon]) && (await isPoseidon(node, poseidon));
    },
    async hasOurSettings(node) {
      const poseidon = await node.readContract({ address, abi: queryMarketAbi, functionName: "poseidon2" });
      return (await hasMarketWindows(node, address)) && (await isPoseidon(node, poseidon));
    },
  };
}

function listChecks(network: Network): readonly Check[] {
  const { market, queryMarket, jobOrders, previousJobOrders, deployments, verifiers, verifierAddresses = {} } = network;
  const findDeployment = createDeploymentFinder(network);

  const checkDeployment = (contract: string, address: Address, hash: Hex | undefined, marks: Marks): Check => ({
    contract,
    address,
    async judge(node, code) {
      if (!marks.isKnown(code)) return OTHER_CODE;
      if (hash === undefined) return undefined;

      const transaction = await findDeployment(node, hash);
      if (transaction === undefined) return (await marks.hasOurSettings?.(node)) === false ? OTHER_CODE : undefined;

      // Nothing else can put code at that address, so it succeeded. Its receipt may have been pruned.
      const { to, from, nonce, input } = transaction;
      if (to || !isCreator(from, nonce, address)) return `wasn't made by transaction ${hash}`;
      return !(await marks.isOurs(input, node)) && OTHER_CODE;
    },
  });

  const checkOrders = (contract: string, address: Address, hash: Hex | undefined): Check => {
    const builds = [jobOrdersBuild, jobOrdersV1Build];
    const isKnown = (code: Hex): boolean => builds.some((build) => matchesBuild(code, build));
    const isOurs = async (input: Hex): Promise<boolean> => builds.some((build) => deploysBuild(input, build, [market]));
    const check = checkDeployment(contract, address, hash, { isKnown, isOurs });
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

  const checks = [checkDeployment("job market", market, deployments?.market, getJobMarketMarks(market))];
  if (jobOrders !== undefined) checks.push(checkOrders("order contract", jobOrders, network.jobOrdersDeployment));
  if (previousJobOrders !== undefined)
    checks.push(checkOrders("previous order contract", previousJobOrders, network.previousJobOrdersDeployment));
  if (queryMarket !== undefined)
    checks.push(
      checkDeployment("query market", queryMarket, deployments?.queryMarket, getQueryMarketMarks(queryMarket)),
    );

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
