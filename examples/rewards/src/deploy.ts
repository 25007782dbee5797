import { existsSync } from "node:fs";
import { rewardDistributorArtifact } from "quorate/abi/artifacts";
import { deployResultRegistry } from "quorate/sdk";
import { sendCall } from "quorate/sdk/actions";
import { type Address, concat, encodeDeployData, getCreate2Address, type Hex, keccak256, toHex } from "viem";
import { readNamedDistributor } from "./distributor.ts";
import { writeJsonAtomic } from "./files.ts";
import { type Payout, type Project, parseAmount, readDeployment, toPayout } from "./project.ts";
import { listFounders } from "./providers.ts";

/** To deploy your own version of the contract, use its artifact here. */
const { abi, bytecode } = rewardDistributorArtifact;

/** The standard CREATE2 proxy. The address then follows from the code and the settings, so each owner can check it. */
const CREATE2_PROXY: Address = "0x4e59b44847b379578588920cA78FbF26c0B4956C";

type Creation = { readonly address: Address; readonly data: Hex };

/** Deploys the distributor, unless it's there. It holds nothing until the Safe funds it. */
export async function deployOnce(project: Project): Promise<Payout> {
  const { client, quorate, folder } = project;
  const saved = readDeployment(project);
  const hasCode = async (address: Address): Promise<boolean> =>
    (await client.public.getCode({ address })) !== undefined;

  if (saved !== undefined && (await hasCode(saved.distributor))) return toPayout(project, saved);
  if (project.isReview) throw new Error("Nothing is deployed yet. The operator starts with: npm start");

  const providers = project.settings.providers ?? saved?.providers ?? listFounders(project);
  const { address, data } = getCreation(project, providers);
  const deployment = { version: 1, distributor: address, operator: quorate.address, providers } as const;
  if (saved !== undefined && saved.distributor !== address && existsSync(`${folder}/batch-1.safe.json`))
    throw new Error(`${saved.distributor} isn't on this chain. If you restarted the local market, delete ${folder}.`);

  // On a new local chain, this also installs the proxy.
  await deployResultRegistry(client);
  await requireOwnName(project, address);
  if (!(await hasCode(address))) await sendCall(client, { to: CREATE2_PROXY, data, value: 0n });
  writeJsonAtomic(`${folder}/deployment.json`, deployment);

  console.log(`Deployed the distributor at ${address}.`);
  return toPayout(project, deployment);
}

/** Refuses a distributor that doesn't have this project's code, settings and name. */
export async function requireOwnContract(payout: Payout): Promise<void> {
  const { providers, settings, distributor } = payout;
  const hasSameProviders = String(settings.providers ?? providers) === String(providers);
  if (!hasSameProviders || getCreation(payout, providers).address !== distributor) {
    throw new Error(
      `The distributor at ${distributor} doesn't have the code and the settings of this project. Don't sign ` +
        "anything for it. Its rules are permanent, so restore rewards.json, or deploy another from a new project.",
    );
  }

  await requireOwnName(payout, distributor);
}

/** Amounts are cumulative, so a second distributor would pay the same lists again. */
async function requireOwnName(project: Project, distributor: Address): Promise<void> {
  const named = await readNamedDistributor(project);
  if (named === undefined || named === distributor) return;

  throw new Error(
    `The Safe already uses the distributor ${named} under this "name", and another would pay its lists again. ` +
      `Restore ${project.folder}, or the settings and "providers" that it was deployed with. For other rewards, ` +
      'choose another "name" in a new project.',
  );
}

function getCreation({ settings, client, token }: Project, providers: readonly Address[]): Creation {
  const { quorum } = settings;
  if (new Set(providers).size !== providers.length || providers.length < 2 * quorum) {
    throw new Error(
      `A quorum of ${quorum} needs at least ${2 * quorum} different providers, so that others can answer an ` +
        `objection. Name them under "providers" in rewards.json. There are ${new Set(providers).size} now.`,
    );
  }

  const toSeconds = (days: number): number => Math.ceil(days * 86_400);
  const rules = {
    market: client.market,
    token: token.address,
    sponsor: settings.safe,
    quorum,
    objectionTime: toSeconds(settings.objectionDays),
    decisionTime: toSeconds(settings.decisionDays),
    claimTime: toSeconds(settings.claimDays),
    bond: parseAmount(settings.objectionBond, token),
  };

  const code = encodeDeployData({ abi, bytecode, args: [rules, providers] });
  const salt = keccak256(toHex(settings.name));
  return { address: getCreate2Address({ from: CREATE2_PROXY, salt, bytecode: code }), data: concat([salt, code]) };
}
