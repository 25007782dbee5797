import { existsSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { formatGasMoney, readGasPrice } from "@quorate/chain/internal";
import { isLoopbackUrl, shellWord } from "@quorate/core/internal";
import { formatLink, parseOrigin } from "@quorate/sdk/internal/directory";
import { findDirectory, readDirectory, readMembership } from "../directory/store.ts";
import { syncListing } from "../directory/sync.ts";
import { announceServer } from "../directory/transact.ts";
import { type Context, reloadContext } from "../framework/context.ts";
import { roundUp } from "../input/units.ts";
import { chooseKeys, describeKeys } from "../network/ceremony.ts";
import { deployMarket } from "../network/deploy.ts";
import { buildNetworkFile } from "../network/file.ts";
import { type DeployOptions, getChainName, makePlan } from "../network/plan.ts";
import { parseNetworkName } from "../network/settings.ts";
import { ask } from "../server/guided-setup.ts";
import { requireLauncher } from "./adopt.ts";
import { requireVoter } from "./ballot.ts";
import { describeComposeUp, getComposeFolder, writeCompose } from "./compose.ts";
import { requireOwnStateFolder } from "./own-folder.ts";
import { choosePublicRpc } from "./public-rpc.ts";
import { countListingBytes, publishDeployment } from "./publish-deployment.ts";
import { DEFAULT_SERVER, setUpServer } from "./serve.ts";
import { getMemberGas, getTestTokenCode, hasTestMoney, waitForGas } from "./test-money.ts";

export type LaunchOptions = Omit<DeployOptions, "relay" | "foundingProvider" | "startRelay" | "out"> & {
  readonly url?: string;
};

/** Four providers, a data provider and a requester. */
const USUAL_MEMBERS = 6n;

/** `quorate launch`: deploys a market and prepares its first server. A rerun does whatever is missing. */
export async function launch(typed: Context, named: string, options: LaunchOptions): Promise<void> {
  const name = parseNetworkName(named);
  requireOwnStateFolder(typed, name);
  const existing = Object.hasOwn(typed.config.networks, name) ? reloadContext(typed, { network: name }) : undefined;
  const saved = existing && readMembership(existing);
  if (existing !== undefined) await prepareRerun(existing, options);

  const answer =
    options.url ?? saved?.server ?? (await ask(typed, "Public URL of your server", "--url", DEFAULT_SERVER));
  const url = parseOrigin(answer, "--url");
  const relay = [...new Set([...(existing ? reloadContext(existing).network().network.relays : []), url])];
  const answers = { ...options, relay, startRelay: "", ceremony: "" };
  const plan = await makePlan(reloadContext(typed), name, answers, (chainId) =>
    hasTestMoney(chainId) ? getTestTokenCode() : undefined,
  );
  const publicRpc = choosePublicRpc(plan.draft, options.publicRpc ?? saved?.web?.publicRpc);

  const keepsKeys = options.ceremony === undefined && plan.draft.queryMarket !== undefined;
  const ceremony = keepsKeys ? undefined : await chooseKeys(plan.draft.chainId, options.ceremony);
  if (ceremony?.folder !== undefined)
    await (await import("../ceremony/verify.ts")).verifyCeremony(typed, ceremony.folder, "refuse");
  const onShortfall = typed.output.json ? undefined : askForGas;
  await deployMarket(
    typed,
    { ...plan, ceremony },
    { yes: options.yes, onShortfall, extraBytes: countListingBytes(ceremony) },
  );

  const context = reloadContext(typed, { network: name });
  const former = findDirectory(context)?.deployment;
  const deployment = await publishDeployment(context, url, options);
  await setUpServer(context, { url, publicRpc });
  await announceServer(context, url);

  const link = formatLink(url, deployment);
  const isChanged = former !== undefined && formatLink(saved?.server ?? url, former) !== link;
  const isListed = readDirectory(context).listing !== undefined;
  if (isChanged)
    context.output.warn(
      `The link has changed. Restart your server${isListed ? "" : ", and have members join again with the new one"}.`,
    );

  const compose = getComposeFolder(context);
  const hasSameEndpoints = isDeepStrictEqual(
    [existing?.network().network.rpc, saved?.web?.publicRpc],
    [plan.draft.rpc, publicRpc],
  );
  const isOutdated = isChanged || (former !== undefined && !hasSameEndpoints);
  if (isOutdated || !existsSync(compose)) await writeCompose(context, compose);

  const { network } = context.network();
  if (isLoopbackUrl(url))
    context.output.warn("Only this machine can reach your server. Choose another URL with --url.");
  context.output.result({ name, link, compose, ...buildNetworkFile(network, publicRpc) }, [
    `Your market is on ${getChainName(network)} at ${network.market}.`,
    ...(network.queryMarket === undefined
      ? ["It takes jobs. For queries, hold a quorate ceremony, and run this command again with --ceremony FOLDER."]
      : ["It takes jobs and queries.", ...(await describeKeys(network))]),
    `1. Start your server: ${describeComposeUp(compose)}${isOutdated ? " --force-recreate" : ""}`,
    `   Or without Docker: ${context.next("serve")}`,
    `2. Members join with: quorate join ${shellWord(link)}`,
    `3. Name the founders among them: ${context.next("network admit")}`,
  ]);
}

async function prepareRerun(context: Context, { ceremony }: LaunchOptions): Promise<void> {
  requireLauncher(context);
  if (findDirectory(context) === undefined) return;

  await syncListing(context);
  const { listing } = readDirectory(context);
  if (listing !== undefined && ceremony !== undefined) requireVoter(context, listing);
}

async function askForGas(context: Context, shortfall: bigint): Promise<void> {
  const { network } = context.network();
  const node = await context.publicClient();
  const address = context.address();
  const [balance, price] = await Promise.all([node.getBalance({ address }), readGasPrice(node)]);
  const format = (wei: bigint): string => formatGasMoney(network.chainId, roundUp(wei));

  context.output.step(`send at least ${format(shortfall)} to your account ${address} on ${getChainName(network)}`);
  if (hasTestMoney(network.chainId)) {
    const total = shortfall + USUAL_MEMBERS * getMemberGas(price);
    context.output.step(`with ${format(total)} from a faucet, you can also give ${USUAL_MEMBERS} members their gas`);
  }
  await waitForGas(context, balance + 1n);
}
