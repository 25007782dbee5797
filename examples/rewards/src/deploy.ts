import { existsSync } from "node:fs";
import { rewardDistributorArtifact } from "quorate/abi/artifacts";
import { deployResultRegistry } from "quorate/sdk";
import { sendCall } from "quorate/sdk/actions";
import {
  type Address,
  concat,
  encodeDeployData,
  getAddress,
  getCreate2Address,
  type Hex,
  keccak256,
  toHex,
} from "viem";
import { writeJsonAtomic } from "./files.ts";
import { type Payout, type Project, parseAmount, readDeployment, toPayout } from "./project.ts";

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
  if (!(await hasCode(address))) await sendCall(client, { to: CREATE2_PROXY, data, value: 0n });
  writeJsonAtomic(`${folder}/deployment.json`, deployment);

  console.log(`Deployed the distributor at ${address}.`);
  return toPayout(project, deployment);
}

/** Refuses a distributor that doesn't have this project's code and settings. */
export function requireOwnContract(payout: Payout): void {
  const { providers, settings, distributor } = payout;
  const hasSameProviders = String(settings.providers ?? providers) === String(providers);
  if (hasSameProviders && getCreation(payout, providers).address === distributor) return;

  throw new Error(
    `The distributor at ${distributor} doesn't have the code and the settings of this project. Don't sign ` +
      "anything for it. Its rules are permanent, so restore rewards.json, or deploy another from a new project.",
  );
}

/** What the number of providers costs in safety. */
export function describeSafety({ providers: { length }, settings: { quorum } }: Payout): string {
  const recommended = 3 * quorum + 1;
  const sentences = [
    `Any ${quorum} of the ${length} providers can propose a false root together, so check each root in its objection period.`,
    length < recommended && "A job has no spare.",
    length <= 2 * quorum + 1 && "One absent or dishonest provider makes it fail.",
    length === 2 * quorum &&
      "An objection needs all of the others: while one is offline, anyone can get a correct root dropped, and keep their bond.",
    length < recommended && `Name ${recommended} providers if you can.`,
  ];
  return sentences.filter(Boolean).join(" ");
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

/** One account for each organization. */
function listFounders({ quorate }: Project): Address[] {
  const founders = quorate.network.foundingProviders ?? [];
  return [...new Map(founders.map(({ name, provider }) => [name, getAddress(provider)])).values()];
}
