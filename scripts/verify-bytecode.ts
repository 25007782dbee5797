// Verifies deployed code: the build's bytecode must match its record, and the code at an address must be what the
// build's constructor produces there.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { jobOrdersAbi, queryMarketAbi } from "@quorate/abi";
import {
  type Abi,
  type Address,
  createPublicClient,
  createTestClient,
  custom,
  encodeDeployData,
  getAddress,
  getContractAddress,
  type Hex,
  http,
  isAddressEqual,
  keccak256,
  publicActions,
} from "viem";
import { poseidonArtifact } from "./generate/abi.ts";
import { isMain, keepFiles, prettyJson, readOptions, reportFindings } from "./lib/check.ts";
import { root } from "./lib/workspace.ts";

const USAGE = `usage: node scripts/verify-bytecode.ts [options]

Compares the bytecode of the last build (npx hardhat build) with test/vectors/bytecode.json. With an address it then compares the code
that lies there, byte by byte, with what the constructor of the build leaves at that address of that chain; so too the code that
JobMarket makes and runs as its own (JobRequests), and the hash that QueryMarket calls (Poseidon). With the transaction that made the
contract it also compares the constructor and its arguments.

  --rpc <url>           endpoint of the chain
  --address <address>   of a contract on it
  --transaction <hash>  that made the contract
  --min-window <s>      shortest window that it should have, seconds; 300 unless told
  --max-window <s>      longest, 604800 unless told
  --write               write the record`;

type ContractName = "JobMarket" | "QueryMarket" | "JobRequests" | "JobOrders";
/** The artifact fields that we read. */
type Artifact = Readonly<Record<"contractName" | "sourceName" | "buildInfoId", string>> &
  Readonly<Record<"bytecode" | "deployedBytecode", Hex>> & { readonly abi: Abi };

const readJson = <T>(path: string): T => JSON.parse(readFileSync(join(root, "artifacts", path), "utf8")) as T;
const readArtifact = (name: ContractName): Artifact => readJson(`contracts/${name}.sol/${name}.json`);
const describeCode = (code: Hex) => ({ bytes: code.length / 2 - 1, keccak256: keccak256(code) });

/** A contract's record: its bytecode, and everything besides the sources that affects it. */
function getBuildEntry(artifact: Artifact) {
  const { solcLongVersion, input } = readJson<{
    readonly solcLongVersion: string;
    readonly input: { readonly settings: Readonly<Record<string, unknown>> };
  }>(`build-info/${artifact.buildInfoId}.json`);
  const { outputSelection: _, remappings: __, ...settings } = input.settings;
  return {
    contract: `${artifact.sourceName}:${artifact.contractName}`,
    compiler: solcLongVersion,
    settings,
    creation: describeCode(artifact.bytecode),
    // With immutables zeroed.
    runtime: describeCode(artifact.deployedBytecode),
  };
}

/** The deployment transaction's data: creation code and constructor arguments. */
function getCreation(name: ContractName, args: readonly unknown[]): Hex {
  const { abi, bytecode } = readArtifact(name);
  return encodeDeployData({ abi, bytecode, args });
}

/** An in-process chain with another chain's ID, so that the same constructor produces the same code. */
export async function likeChain(chainId: number) {
  const { createHardhatRuntimeEnvironment } = await import("hardhat/hre");
  // Without the project's plugins and artifacts, which take seconds to read.
  const { network } = await createHardhatRuntimeEnvironment({ paths: { artifacts: "no-artifacts" } }, {}, root);
  const { provider } = await network.create({ override: { chainId } });
  return createTestClient({ mode: "hardhat", transport: custom(provider) }).extend(publicActions);
}

/** The runtime code that a constructor produces at an address, which embeds chain, address and arguments. */
export async function construct(
  chain: Awaited<ReturnType<typeof likeChain>>,
  address: Address,
  creation: Hex,
): Promise<Hex | undefined> {
  await chain.setCode({ address, bytecode: creation });
  // A contract's nonce during construction, which determines the addresses of contracts that it creates.
  await chain.setNonce({ address, nonce: 1 });
  return (await chain.call({ to: address }).catch(() => undefined))?.data;
}

/** Compares a deployed contract with the build and reports the result. */
export async function judge(rpc: string, address: Address, windows: readonly number[], hash?: Hex): Promise<boolean> {
  const client = createPublicClient({ transport: http(rpc) });
  const codeAt = async (at: Address): Promise<Hex> => (await client.getCode({ address: at })) ?? "0x";
  const code = await codeAt(address);
  if (code === "0x") throw new Error(`there is no code at ${address}`);
  const chainId = await client.getChainId();
  const chain = await likeChain(chainId);
  await chain.setCode({ address, bytecode: code });
  // The values that it reports are correct if the constructor produces this exact code from them.
  const read = <const T extends "minWindow" | "maxWindow" | "poseidon2">(functionName: T) =>
    chain.readContract({ address, abi: queryMarketAbi, functionName }).catch(() => undefined);
  const [minWindow = 0, maxWindow = 0] = [await read("minWindow"), await read("maxWindow")];
  const poseidon2 = await read("poseidon2");
  const poseidonCode = poseidonArtifact(2).deployedBytecode as Hex;
  if (poseidon2 !== undefined) await chain.setCode({ address: poseidon2, bytecode: poseidonCode });
  const market = await chain
    .readContract({ address, abi: jobOrdersAbi, functionName: "market" })
    .catch(() => undefined);
  // The constructor of JobOrders reads its windows from there.
  if (market !== undefined) await chain.setCode({ address: market, bytecode: await codeAt(market) });
  const marketName = poseidon2 === undefined ? "JobMarket" : "QueryMarket";
  const name = market === undefined ? marketName : "JobOrders";
  const facts = market !== undefined ? { market } : { minWindow, maxWindow, ...(poseidon2 && { poseidon2 }) };
  const creation = getCreation(name, Object.values(facts));
  if ((await construct(chain, address, creation)) !== code) {
    console.error(
      `${address} is not JobMarket, QueryMarket or JobOrders of this build, made there on chain ${chainId}`,
    );
    return false;
  }
  const wrong = [minWindow, maxWindow].flatMap((found, index) =>
    found === windows[index] ? [] : [`${["minWindow", "maxWindow"][index]} is ${found}, expected ${windows[index]}`],
  );
  if (name === "JobMarket") {
    const requests = getContractAddress({ from: address, nonce: 1n });
    const built = await construct(chain, requests, getCreation("JobRequests", [minWindow, maxWindow]));
    if ((await codeAt(requests)) !== built)
      wrong.push(`the code at ${requests} is not JobRequests of this build, as this market made it`);
  } else if (poseidon2 !== undefined && (await codeAt(poseidon2)) !== poseidonCode)
    wrong.push(`the code at ${poseidon2} is not circomlibjs' Poseidon of two inputs`);
  if (hash !== undefined) {
    const [{ to, input }, { status, contractAddress }] = await Promise.all([
      client.getTransaction({ hash }),
      client.getTransactionReceipt({ hash }),
    ]).catch(() => {
      throw new Error(`the chain has no transaction ${hash}`);
    });
    if (status !== "success") wrong.push("the transaction failed: it has made nothing");
    else if (to !== null)
      wrong.push(
        `the transaction calls ${to}: only a contract that was made by a transaction of its own can be checked`,
      );
    else if (!contractAddress || !isAddressEqual(contractAddress, address))
      wrong.push(`the transaction has made ${contractAddress ?? "nothing"}, not ${address}`);
    // Runtime code doesn't reveal whether the constructor also wrote storage, but the transaction does.
    else if (input !== creation)
      wrong.push(`the transaction is not the constructor of ${name} with these arguments and nothing behind them`);
  }
  if (wrong.length > 0) {
    console.error([`${address} has the code of ${name}, but:`, ...wrong].join("\n  "));
    return false;
  }
  console.log(`${address} is ${name} of this build, made there on chain ${chainId}, with`);
  for (const [fact, value] of Object.entries(facts)) console.log(`  ${fact} = ${value}`);
  console.log(
    hash === undefined
      ? "Its constructor was not looked at, which may have written storage: give --transaction."
      : "It was made by the constructor of this build, with these arguments.",
  );
  return true;
}

async function main(): Promise<boolean> {
  const options = readOptions(USAGE, {
    rpc: { type: "string" },
    address: { type: "string" },
    transaction: { type: "string" },
    "min-window": { type: "string", default: "300" },
    "max-window": { type: "string", default: "604800" },
    write: { type: "boolean", default: false },
  });
  const { rpc, address, transaction } = options;
  if ((rpc === undefined) !== (address === undefined)) throw new Error("--rpc and --address go together");
  if (transaction !== undefined && rpc === undefined) throw new Error("--transaction needs --rpc and --address");
  const windows = [options["min-window"], options["max-window"]].map((text) => {
    if (!/^\d{1,9}$/.test(text)) throw new Error(`a window takes seconds, not ${text}`);
    return Number(text);
  });
  const record = {
    about: "Bytecode of the markets; node scripts/verify-bytecode.ts --write",
    contracts: (["JobMarket", "QueryMarket", "JobRequests", "JobOrders"] as const).map((name) =>
      getBuildEntry(readArtifact(name)),
    ),
  };
  if (!reportFindings(keepFiles({ "test/vectors/bytecode.json": prettyJson(record) }, options.write))) return false;
  console.log("the bytecode of the markets is that on record");
  return rpc === undefined || judge(rpc, getAddress(address ?? ""), windows, transaction as Hex | undefined);
}

if (isMain(import.meta.url) && !(await main())) process.exitCode = 1;
