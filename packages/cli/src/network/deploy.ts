import { existsSync } from "node:fs";
import { chainOf, formatGasMoney, tokensOf } from "@quorate/chain";
import { FatalError, type Hex, isQuorateError, RetryableError } from "@quorate/core";
import { toContractError } from "@quorate/sdk";
import { formatEther, isAddressEqual, size, zeroAddress } from "viem";
import { isLocal, type Network, readConfig, rememberKey } from "../config.ts";
import { type Context, createContext } from "../context.ts";
import { given } from "../given.ts";
import { ask } from "../guided.ts";
import { confirm, requireYes } from "../job/panel.ts";
import { keyFile, keyNames } from "../key-files.ts";
import { shellWord } from "../shell-word.ts";
import { readToken, tokensOfNetwork } from "../token.ts";
import { parseWhole } from "../units.ts";
import { SHARED, writeWhole } from "../write-whole.ts";
import { type Ceremony, readCeremony } from "./ceremony.ts";
import { type Deployments, deploymentsOf } from "./deployments.ts";
import { networkFileOf, readNetworkFile, requireUrls } from "./file.ts";
import { describeNetwork, type NetworkOptions, saveNetwork } from "./settings.ts";
import { creations, doubtOf, verifyBytecode } from "./verify.ts";

/** Options of `network deploy`. */
export type DeployOptions = Pick<
  NetworkOptions,
  "rpc" | "rpcBatch" | "rpcRate" | "rpcBlocks" | "token" | "relay" | "maxFee" | "confirmations"
> & {
  readonly ceremony?: string;
  readonly publicRpc?: readonly string[];
  readonly out?: string;
  readonly startRelay?: string;
  readonly yes?: boolean;
};

/** Where a relay listens unless it's told. */
const RELAY_PORT = "7400";

/** Uses `TSTORE` and `MCOPY`, as the markets do long after their constructors. */
const CANCUN_PROBE: Hex = "0x5f5f5d5f5f5f5e00";

/**
 * Puts a market on a chain, checks it, and writes the file that others join with. Run again, it does what is missing.
 *
 * @param typed - Context of the command, before the network is there.
 * @param named - Name of the network.
 * @param options - What it needn't ask.
 * @throws FatalError `USAGE_NETWORK`, `CHAIN_UNSUPPORTED`; RetryableError `MONEY_MISSING`, all before anything is sent.
 */
export async function deploy(typed: Context, named: string | undefined, options: DeployOptions): Promise<void> {
  const { home, output, signal } = typed;
  const { name, draft, ceremony, relayPort } = await askAll(typed, named, options);
  const hasKey = keyNames(home).length > 0;
  const account = typed.options.account ?? (hasKey ? undefined : "deployer");
  const chosen = { ...typed.options, network: name, ...given({ account }) };
  const context = createContext(chosen, output, signal, { name, network: draft });
  const deployments = deploymentsOf(context);
  const out = options.out ?? `${name}.network.json`;
  const published = requireRoom(context, deployments, out);
  const symbols = await requireFit(context);
  if (!hasKey && account !== undefined) {
    const address = await context.createKey(account);
    rememberKey(context, account);
    output.step(`made your key ${account}: ${address}. Back up ${keyFile(home, account)} and its passphrase`);
  }
  await agreeOnCost(context, deployments, ceremony, options);

  const network = await deployAll(draft, deployments, ceremony);
  const findings = await verifyBytecode(context, network);
  const doubt = doubtOf(network, findings);
  if (doubt !== undefined) output.warn(doubt);
  saveNetwork({ home, config: readConfig(home) }, name, network);
  const publicRpc = options.publicRpc ?? published;
  writeWhole(out, `${JSON.stringify(networkFileOf(network, publicRpc), null, 2)}\n`, SHARED);

  const done = createContext({ ...typed.options, network: name }, output, signal);
  const tell = async (): Promise<void> =>
    output.result({ name, file: out, ...networkFileOf(network, publicRpc), findings }, [
      `Your market is on ${titleOf(network)} at ${network.market}, with ${symbols.join(", ")}.${doubt === undefined ? " Its bytecode is checked." : ""}`,
      network.queryMarket === undefined
        ? "It takes jobs. To add questions, run this command again with --ceremony FOLDER."
        : "It takes jobs and questions. Publish the ceremony's folder too: data providers prove with its keys.",
      `Hand ${out} to others. They join with: quorate network add ${name} --file ${shellWord(out)}${publicRpc === undefined ? " --rpc URL" : ""}`,
      ...(await aboutRelays(done, relayPort)),
    ]);
  if (relayPort === undefined) await tell();
  else await (await import("../commands/relay.ts")).runRelay(done, { port: relayPort }, tell);
}

const titleOf = ({ chainId }: Network): string => chainOf(chainId)?.title ?? `chain ${chainId}`;
const isOwnMachine = (url: string): boolean => /^(localhost|127\.[\d.]+|\[::1\])$/.test(new URL(url).hostname);

/** All questions come first. What an earlier run saved isn't asked again. */
async function askAll(context: Context, named: string | undefined, options: DeployOptions) {
  const words = (text: string): string[] => text.split(/[\s,]+/);
  const name =
    named ?? context.options.network ?? (await ask(context, "Name for the network, for example base", "--network"));
  const known = Object.hasOwn(context.config.networks, name) ? context.config.networks[name] : undefined;
  requireUrls(options.publicRpc, "--public-rpc");
  const rpc = options.rpc ?? known?.rpc ?? words(await ask(context, "URL of a node of the chain", "--rpc"));
  const chain = { ...options, rpc, ...(known === undefined ? { market: zeroAddress, fromBlock: "0" } : {}) };
  const { chainId, confirmations, token: usual, relays } = await describeNetwork(context, name, chain);
  const all = tokensOf(chainId).map(({ symbol }) => symbol);
  const token =
    usual === undefined
      ? await ask(context, "Tokens to pay with, separated by commas", "--token", all.join(",") || undefined)
      : undefined;
  const folder =
    options.ceremony ??
    (known?.queryMarket === undefined
      ? await ask(context, "Folder of a key ceremony for questions, or nothing for jobs only", "--ceremony", "")
      : "");
  const ceremony = folder === "" ? undefined : await readCeremony(folder);
  const port =
    options.startRelay ??
    (known === undefined && options.yes !== true
      ? await ask(context, `Port for a relay on this machine, such as ${RELAY_PORT}, or nothing`, "--start-relay", "")
      : "");
  const relayPort = port === "" ? undefined : String(parseWhole(port, "--start-relay", 1, 65_535));
  const here = relayPort && `http://127.0.0.1:${relayPort}`;
  const relay =
    relays.length > 0 ? relays : words(await ask(context, "URL where others will reach the relay", "--relay", here));
  const found = { chainId: String(chainId), confirmations: String(confirmations) };
  const draft = await describeNetwork(context, name, { ...chain, ...found, ...given({ token }), relay });
  return { name, draft, ceremony, relayPort };
}

/** Neither the settings nor the file of another market are written over. Returns the public nodes of an earlier file. */
function requireRoom(context: Context, deployments: Deployments, out: string): readonly string[] | undefined {
  const { name, network } = context.network();
  const own = deployments.find(creations.market())?.address ?? zeroAddress;
  if (network.market !== zeroAddress && !isAddressEqual(network.market, own)) {
    throw new FatalError(
      "USAGE_NETWORK",
      `Network "${name}" already has the market ${network.market}. Nothing was sent. Give the new one another name.`,
    );
  }
  if (!existsSync(out)) return undefined;
  try {
    const { chainId, market, rpc } = readNetworkFile(out);
    if (chainId === network.chainId && isAddressEqual(market, own)) return rpc;
  } catch (error) {
    if (!isQuorateError(error, "USAGE_FILE")) throw error;
  }
  throw new FatalError(
    "USAGE_FILE",
    `${out} already exists and isn't about this market. Nothing was sent. Name another file with --out.`,
  );
}

/** Refuses a chain or token that the market couldn't work with. Returns the symbols of the tokens. */
async function requireFit(context: Context): Promise<readonly string[]> {
  const { network } = context.network();
  const node = await context.publicClient();
  const lacking = (what: string): FatalError =>
    new FatalError("CHAIN_UNSUPPORTED", `A market can't work on ${titleOf(network)}: ${what}. Nothing was sent.`, {
      docsPath: "guides/deploy.md#what-has-to-be-on-the-chain",
    });
  if ((await read(node.getBlock())).baseFeePerGas === null) throw lacking("its blocks have no base fee (EIP-1559)");
  await read(node.call({ data: CANCUN_PROBE })).catch((error: unknown) => {
    throw isQuorateError(error, "NODE_UNREACHABLE")
      ? error
      : lacking("its node doesn't run code of the Cancun upgrade");
  });
  const symbols: string[] = [];
  for (const address of tokensOfNetwork(network)) {
    const { symbol } = await readToken(context, address);
    if ((await read(node.getCode({ address }))) === undefined) {
      throw new FatalError(
        "USAGE_TOKEN",
        `This node has no ${symbol} at ${address}. Nothing was sent. If it's a test chain, name one of its tokens with --token ADDRESS.`,
      );
    }
    symbols.push(symbols.includes(symbol) ? `${symbol} (${address})` : symbol);
  }
  return symbols;
}

const read = <T>(asked: Promise<T>): Promise<T> => asked.catch((error) => Promise.reject(toContractError(error)));

/** Says what is missing and what it costs, and asks before money moves. */
async function agreeOnCost(
  context: Context,
  deployments: Deployments,
  ceremony: Ceremony | undefined,
  options: DeployOptions,
): Promise<void> {
  const { output } = context;
  const { network } = context.network();
  const poseidon = deployments.find(creations.poseidon())?.address ?? zeroAddress;
  const forQuestions =
    ceremony === undefined
      ? []
      : [creations.poseidon(), creations.queryMarket(poseidon), ...ceremony.verifiers.map(({ bytecode }) => bytecode)];
  const missing = [creations.market(), ...forQuestions].filter((data) => !deployments.isBegun(data));
  if (missing.length === 0) return;
  const node = await context.publicClient();
  const account = context.address();
  // Gas goes by size, and the query market can't be tried before its hash is there.
  const sample = creations.market();
  const bytes = missing.reduce((sum, data) => sum + size(data), 0);
  const gas = ((await read(node.estimateGas({ account, data: sample }))) * BigInt(bytes)) / BigInt(size(sample));
  const leastTip = BigInt(chainOf(network.chainId)?.leastTipGwei ?? 0) * 10n ** 9n;
  const price = await read(node.getGasPrice());
  const cost = gas * (price > leastTip ? price : price + leastTip);
  const money = (wei: bigint): string => {
    const unit = 10n ** BigInt(Math.max(0, String(wei).length - 2));
    return formatGasMoney(network.chainId, ((wei + unit - 1n) / unit) * unit);
  };
  if (ceremony !== undefined) output.step(`keys of a ceremony by ${ceremony.contributors.join(", ")}`);
  output.step(
    `${missing.length === 1 ? "1 contract" : `${missing.length} contracts`} to deploy on ${titleOf(network)}, for about ${money(cost)} of gas`,
  );
  // Nodes want to see all that a transaction may take. Whoever has to send money first sends more, since fees move meanwhile.
  const balance = await read(node.getBalance({ address: account }));
  const lacks = balance < (cost * 8n) / 5n ? 2n * cost - balance : 0n;
  if (lacks > 0n && !isLocal(network)) {
    throw new RetryableError(
      "MONEY_MISSING",
      `Your account ${account} needs ${money(lacks)} more on ${titleOf(network)}, with room for rising fees. Nothing was sent. Send it there, then run this command again.`,
      { details: { account, wei: String(lacks) } },
    );
  }
  requireYes(context, options);
  await confirm(context, `Your account ${account} pays. Deploy?`, "Nothing was sent.", options);
  if (lacks === 0n) return;
  const { createFaucet } = await import("@quorate/devnet/faucet");
  await createFaucet(node, zeroAddress).fund([{ account, ether: formatEther(2n * cost) }]);
}

async function deployAll(draft: Network, { deploy }: Deployments, ceremony: Ceremony | undefined): Promise<Network> {
  const market = await deploy("job market", creations.market());
  const deployments = { ...draft.deployments, market: market.hash };
  const forJobs = { ...draft, market: market.address, fromBlock: market.block, deployments };
  if (ceremony === undefined) return forJobs;
  const poseidon = await deploy("hash function of questions", creations.poseidon());
  const queries = await deploy("query market", creations.queryMarket(poseidon.address));
  // Those of an earlier ceremony stay: receipts name them.
  const [verifiers, verificationKeys] = [{ ...draft.verifiers }, { ...draft.verificationKeys }];
  const verifierAddresses = { ...draft.verifierAddresses };
  for (const { circuit, bytecode, codeHash, key } of ceremony.verifiers) {
    verifierAddresses[circuit] = (await deploy(`verifier of ${circuit}`, bytecode)).address;
    verifiers[circuit] = [...new Set([...(verifiers[circuit] ?? []), codeHash])];
    verificationKeys[codeHash] = key;
  }
  return {
    ...forJobs,
    ...{ queryMarket: queries.address, deployments: { ...deployments, queryMarket: queries.hash } },
    ...{ verifiers, verificationKeys, verifierAddresses },
  };
}

/** Whether each relay of the file serves the market, and what is left to do. */
async function aboutRelays(context: Context, ownPort: string | undefined): Promise<readonly string[]> {
  const { network } = context.network();
  const states = await context.relays().status({ signal: context.signal });
  const lines = states.map(({ url, info }) => {
    const isServed = info?.markets.some(
      ({ chainId, market }) => chainId === network.chainId && isAddressEqual(market, network.market),
    );
    const reach = isOwnMachine(url) ? " Only this machine can reach that URL." : "";
    if (isServed === true) return `The relay at ${url} serves it.${reach}`;
    if (isServed === false) return `The relay at ${url} serves other markets. Its operator has to add this one.`;
    const port = isOwnMachine(url) ? new URL(url).port : "";
    return `No relay answers at ${url} yet, and jobs need one.${reach} ${
      ownPort === undefined
        ? `Start it there: ${context.next(`relay start${port && ` --port ${port}`}`)}`
        : `Point that address at port ${ownPort} of this machine.`
    }`;
  });
  if (ownPort === undefined) return lines;
  return [
    ...lines,
    `Your relay runs until Ctrl-C. To keep it running: ${context.next(`relay install --port ${ownPort}`)}`,
  ];
}
