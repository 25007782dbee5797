import { existsSync } from "node:fs";
import { drawRegistryArtifact } from "@quorate/abi/artifacts";
import { chainOf, estimateGasLimit, formatGasMoney, readGasPrice } from "@quorate/chain/internal";
import {
  type Address,
  FatalError,
  isLoopbackUrl,
  isQuorateError,
  RetryableError,
  shellWord,
} from "@quorate/core/internal";
import type { NetworkFile } from "@quorate/sdk/internal";
import { addDeploymentBlock } from "@quorate/sdk/internal/directory";
import { DRAW_REGISTRY } from "@quorate/sdk/internal/draws";
import { RESULT_REGISTRY } from "@quorate/sdk/internal/links";
import { formatEther, type Hex, isAddressEqual, size, zeroAddress } from "viem";
import { listKeyNames } from "../account/key-files.ts";
import { type Context, reloadContext } from "../framework/context.ts";
import { omitUndefined } from "../framework/omit-undefined.ts";
import { roundUp } from "../input/units.ts";
import { confirm, requireYes } from "../job/request/panel.ts";
import { ask, createAccountKey } from "../server/guided-setup.ts";
import { SHARED, safeWriteFile } from "../state/atomic-write.ts";
import { isLocal, type Network, readConfig } from "../state/config.ts";
import { addKeys, type Ceremony, describeKeys } from "./ceremony.ts";
import { type Deployments, openDeployments } from "./deployments.ts";
import { deployRegistry } from "./draw-registry.ts";
import { buildNetworkFile, readNetworkFile } from "./file.ts";
import { describeFounders } from "./founders.ts";
import { addJobOrders } from "./job-orders.ts";
import { keepKeyFiles } from "./key-files.ts";
import { canAsk, type DeployOptions, getChainName, makePlan, type Plan, read } from "./plan.ts";
import { getRelayClient } from "./relay-client.ts";
import { saveNetwork } from "./settings.ts";
import { creationCodes, describeUnconfirmed, type Finding, verifyBytecode } from "./verify.ts";

/**
 * Deploys a market, verifies it, and writes the network file that others join with. A rerun does whatever is missing.
 *
 * @throws FatalError `USAGE_NETWORK`, `CHAIN_UNSUPPORTED`; RetryableError `MONEY_MISSING`, all before anything is sent.
 */
export async function deploy(typed: Context, named: string | undefined, options: DeployOptions): Promise<void> {
  const { output } = typed;
  const plan = await makePlan(typed, named, options);
  const { name, draft, symbols, relayPort } = plan;
  const out = options.out ?? `${name}.network.json`;
  const drafted = reloadContext(typed, {}, { name, network: draft });
  const published = requireDestination(drafted, requireOwnMarket(drafted), out);
  if (plan.ceremony?.folder !== undefined)
    await (await import("../ceremony/verify.ts")).verifyCeremony(typed, plan.ceremony.folder, "warn");

  const { network, findings, doubt } = await deployMarket(typed, plan, options);
  const publicRpc = options.publicRpc ?? published;
  safeWriteFile(out, `${JSON.stringify(buildNetworkFile(network, publicRpc), null, 2)}\n`, SHARED);

  const done = reloadContext(typed, { network: name });
  const tell = async (): Promise<void> =>
    output.result({ name, file: out, ...buildNetworkFile(network, publicRpc), findings }, [
      `Your market is on ${getChainName(network)} at ${network.market}, with ${symbols.join(", ")}.` +
        `${doubt === undefined ? " Its bytecode is checked." : ""}`,
      network.queryMarket === undefined
        ? "It takes jobs. To add queries, run this command again with --ceremony FOLDER."
        : "It takes jobs and queries. Publish the ceremony's folder too: data providers prove with its keys.",
      ...(network.foundingProviders?.length
        ? describeFounders(network)
        : [
            "It names no founding providers, so new providers are open to framing. " +
              'To name some, run this command again with --founding-provider "NAME=ADDRESS".',
          ]),
      `Hand ${out} to others. They join with: ` +
        `quorate network add ${name} --file ${shellWord(out)}${publicRpc === undefined ? " --rpc URL" : ""}`,
      ...(await describeRelays(done, relayPort)),
    ]);
  if (relayPort === undefined) await tell();
  else await (await import("../commands/relay.ts")).runRelay(done, { port: relayPort }, tell);
}

type PaymentOptions = {
  readonly yes?: boolean | undefined;
  /** What the caller stores on the chain afterward, for the estimate. */
  readonly extraBytes?: number;
  /** Waits for more gas, in place of failing or prompting. */
  readonly onShortfall?: ((context: Context, wei: bigint) => Promise<void>) | undefined;
};

/** Deploys what a plan still lacks, verifies it, and saves the network. */
export async function deployMarket(
  typed: Context,
  plan: Plan,
  options: PaymentOptions,
): Promise<{ readonly network: Network; readonly findings: readonly Finding[]; readonly doubt: string | undefined }> {
  const { home, output, signal } = typed;
  const { name, draft } = plan;
  const hasKey = listKeyNames(home).length > 0;
  const account = typed.options.account ?? (hasKey ? undefined : "deployer");
  const context = reloadContext(typed, { network: name, ...omitUndefined({ account }) }, { name, network: draft });
  requireOwnMarket(context);
  if (!hasKey && account !== undefined) await createAccountKey(context, account);

  const deployments = openDeployments(context);
  const hasAgreed = await confirmCost(context, deployments, plan, options);
  const token = plan.testToken && (await deployments.deploy("test token", plan.testToken)).address;
  const network = await deployAll(home, { ...draft, ...omitUndefined({ token }) }, deployments, plan.ceremony);

  const findings = await verifyBytecode(context, network);
  const doubt = describeUnconfirmed(network, findings);
  if (doubt !== undefined) output.warn(doubt);
  saveNetwork({ home, config: readConfig(home) }, name, network);

  if (hasAgreed || options.yes === true) {
    // The market works without them, and the first draw or link tries again.
    await deployRegistry(context).catch((error: unknown) => {
      if (signal.aborted || !isQuorateError(error)) throw error;
      output.warn(`The draw registry or the result registry wasn't deployed. ${error.message}`);
    });
  }
  return { network, findings, doubt };
}

/** Refuses to overwrite another market's settings. Returns the market that an earlier run deployed, or zero. */
function requireOwnMarket(context: Context): Address {
  const { name, network } = context.network();
  const own = openDeployments(context).find(creationCodes.market())?.address ?? zeroAddress;
  if (network.market !== zeroAddress && !isAddressEqual(network.market, own)) {
    throw new FatalError(
      "USAGE_NETWORK",
      `Network "${name}" already has the market ${network.market}. Nothing was sent. Give the new one another name.`,
    );
  }
  return own;
}

/** Refuses to overwrite another market's network file. Returns an existing file's public RPC URLs. */
function requireDestination(context: Context, own: Address, out: string): readonly string[] | undefined {
  const { network } = context.network();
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

/** Shows what is left to deploy and its cost, and asks before money moves. Returns false if nothing is left. */
async function confirmCost(
  context: Context,
  deployments: Deployments,
  plan: Plan,
  payment: PaymentOptions,
): Promise<boolean> {
  const { ceremony } = plan;
  const options = omitUndefined({ yes: payment.yes });
  const { output } = context;
  const { network } = context.network();

  const missing = listMissingContracts(context, deployments, plan);
  if (missing.length === 0) return false;

  const node = await context.publicClient();
  const account = context.address();
  for (const address of [DRAW_REGISTRY, RESULT_REGISTRY])
    if ((await read(node.getCode({ address }))) === undefined) missing.push(drawRegistryArtifact.bytecode);

  // Gas is estimated by size, because the query market can't be simulated before Poseidon is deployed.
  const sample = creationCodes.market();
  const bytes = missing.reduce((sum, data) => sum + size(data), payment.extraBytes ?? 0);
  const { estimate } = await read(estimateGasLimit(node, { account, data: sample }));
  const gas = (estimate * BigInt(bytes)) / BigInt(size(sample));
  const minTip = BigInt(chainOf(network.chainId)?.leastTipGwei ?? 0) * 10n ** 9n;
  const price = await read(readGasPrice(node, { gas, bytes: BigInt(bytes) }));
  const cost = gas * (price > minTip ? price : price + minTip);

  const money = (wei: bigint): string => formatGasMoney(network.chainId, roundUp(wei));
  if (ceremony !== undefined) for (const line of await describeKeys(addKeys({}, ceremony))) output.warn(line);
  output.step(
    `${missing.length === 1 ? "1 contract" : `${missing.length} contracts`} to deploy on ` +
      `${getChainName(network)}, for about ${money(cost)} of gas`,
  );

  // Nodes require a balance that covers a transaction's maximum cost. Ask for more than that, since fees may rise
  // meanwhile.
  const balance = await read(node.getBalance({ address: account }));
  const shortfall = balance < (cost * 8n) / 5n ? 2n * cost - balance : 0n;
  if (shortfall > 0n && !isLocal(network)) {
    if (payment.onShortfall !== undefined) {
      requireYes(context, options);
      await payment.onShortfall(context, shortfall);
      return await confirmCost(context, deployments, plan, payment);
    }
    if (canAsk(context) && options.yes !== true) {
      await ask(context, `Send ${money(shortfall)} to your account ${account}, then press Enter`, "--yes", "");
      return await confirmCost(context, deployments, plan, payment);
    }
    throw new RetryableError(
      "MONEY_MISSING",
      `Your account ${account} needs ${money(shortfall)} more on ${getChainName(network)}, with room for ` +
        "rising fees. Nothing was sent. Send it there, then run this command again.",
      { details: { account, wei: String(shortfall) } },
    );
  }

  requireYes(context, options);
  await confirm(context, `Your account ${account} pays. Deploy?`, "Nothing was sent.", options);
  if (shortfall === 0n) return true;

  const { createFaucet } = await import("@quorate/devnet/faucet");
  await createFaucet(node, zeroAddress).fund([{ account, ether: formatEther(2n * cost) }]);
  return true;
}

/** The creation codes of the contracts whose deployment hasn't started. */
function listMissingContracts(context: Context, deployments: Deployments, { ceremony, testToken }: Plan): Hex[] {
  const findAddress = (code: Hex) => deployments.find(code)?.address ?? zeroAddress;
  const codes = testToken === undefined ? [] : [testToken];

  codes.push(creationCodes.market());
  if (context.network().network.jobOrders === undefined)
    codes.push(creationCodes.jobOrders(findAddress(creationCodes.market())));

  if (ceremony !== undefined) {
    const poseidon = creationCodes.poseidon();
    codes.push(poseidon, creationCodes.queryMarket(findAddress(poseidon)));
    codes.push(...ceremony.verifiers.map(({ bytecode }) => bytecode));
  }

  return codes.filter((code) => !deployments.isStarted(code));
}

async function deployAll(
  home: string,
  draft: Network,
  { deploy }: Deployments,
  ceremony: Ceremony | undefined,
): Promise<Network> {
  const market = await deploy("job market", creationCodes.market());
  const deployments = { ...draft.deployments, market: market.hash };
  const withMarket = { ...draft, market: market.address, fromBlock: market.block, deployments };
  const forJobs = await addJobOrders(withMarket, { deploy });
  if (ceremony === undefined) return forJobs;
  // Test keys never replace a market's keys.
  if (ceremony.folder === undefined && draft.verifierAddresses !== undefined) return forJobs;

  return await deployKeys(home, forJobs, { deploy }, ceremony);
}

/** Deploys a ceremony's verifiers, and the query market if the network has none. */
export async function deployKeys<T extends NetworkFile>(
  home: string,
  network: T,
  { deploy }: Pick<Deployments, "deploy">,
  ceremony: Ceremony,
): Promise<T> {
  const forQueries = network.deployments?.queryMarket === undefined ? await addQueryMarket(network, deploy) : network;

  const verifierAddresses = { ...network.verifierAddresses };
  for (const { circuit, bytecode } of ceremony.verifiers)
    verifierAddresses[circuit] = (await deploy(`verifier of ${circuit}`, bytecode)).address;
  if (ceremony.folder !== undefined) await keepKeyFiles(home, ceremony.folder);

  return { ...forQueries, ...addKeys(network, ceremony), verifierAddresses };
}

async function addQueryMarket<T extends NetworkFile>(network: T, deploy: Deployments["deploy"]): Promise<T> {
  const poseidon = await deploy("hash function of queries", creationCodes.poseidon());
  const { address, hash, block } = await deploy("query market", creationCodes.queryMarket(poseidon.address));
  const deployments = { ...network.deployments, queryMarket: hash };
  return { ...addDeploymentBlock(network, block), queryMarket: address, deployments };
}

/** Reports whether each relay in the file serves the market, and what is left to do. */
async function describeRelays(context: Context, ownPort: string | undefined): Promise<readonly string[]> {
  const { network } = context.network();
  const states = await getRelayClient(context).status({ signal: context.signal });
  const lines = states.map(({ url, info }) => {
    const isServed = info?.markets.some(
      ({ chainId, market }) => chainId === network.chainId && isAddressEqual(market, network.market),
    );
    const reach = isLoopbackUrl(url) ? " Only this machine can reach that URL." : "";
    if (isServed === true) return `The relay at ${url} serves it.${reach}`;
    if (isServed === false) return `The relay at ${url} serves other markets. Its operator has to add this one.`;
    const port = isLoopbackUrl(url) ? new URL(url).port : "";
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
