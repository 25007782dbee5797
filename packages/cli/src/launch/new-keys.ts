// Whoever chooses a market's query keys can forge its answers, so every voter verifies the ceremony.
import { isDeepStrictEqual } from "node:util";
import { FatalError } from "@quorate/core";
import type { NetworkFile } from "@quorate/sdk/internal";
import { type Proposal, readProposals } from "@quorate/sdk/internal/directory";
import type { Context } from "../framework/context.ts";
import { confirm } from "../job/request/panel.ts";
import { addKeys, type Ceremony, describeKeys, readCeremony } from "../network/ceremony.ts";
import { deployKeys } from "../network/deploy.ts";
import { openDeployments } from "../network/deployments.ts";
import { keepKeyFiles } from "../network/key-files.ts";
import { verifyBytecode } from "../network/verify.ts";
import { castVote, publishAmendment, type Tally } from "./ballot.ts";
import type { Base } from "./base.ts";

/** Deploys a ceremony's verifiers, and votes for them. */
export async function proposeKeys(
  context: Context,
  base: Base,
  folder: string,
  options: { readonly yes?: boolean },
): Promise<Tally | undefined> {
  const ceremony = await readCeremony(folder);
  if (hasKeys(base.network, base, ceremony))
    return { proposal: base.listing.rosterId, isAdopted: true, lines: ["The market has these keys already."] };

  const open = await readProposals(await context.reader(), base.listing);
  for (const { id } of open.filter(({ network }) => hasKeys(network, base, ceremony)))
    context.output.warn(`The proposal ${id} has these keys too. To vote for it instead, add that ID to this command.`);

  await verify(context, ceremony);
  await confirm(context, "Deploy the verifiers of these keys, and vote for them?", "Nothing was sent.", options);
  const network = await deployKeys(context.home, base.network, openDeployments(context), ceremony);
  return await castVote(context, base, await publishAmendment(context, base, network));
}

/** @throws FatalError `USAGE_CEREMONY`, `BYTECODE_DIFFERS` unless a proposal adds exactly this ceremony's keys. */
export async function requireCeremony(
  context: Context,
  base: Base,
  { network }: Proposal,
  folder: string | undefined,
): Promise<void> {
  const refuse = (why: string): FatalError => new FatalError("USAGE_CEREMONY", `${why} Nothing was sent.`);
  if (folder === undefined) throw refuse("To vote for query keys, name their ceremony with --ceremony FOLDER.");

  const ceremony = await readCeremony(folder);
  if (!hasKeys(network, base, ceremony)) throw refuse(`The proposal has other keys than the ceremony in ${folder}.`);

  // Without the earlier hashes, so that a replaced verifier's address doesn't pass.
  await verifyBytecode(context, { ...context.network().network, ...network, ...addKeys({}, ceremony) });
  await verify(context, ceremony);
  await keepKeyFiles(context.home, ceremony.folder);
}

function hasKeys({ verifiers, verificationKeys }: NetworkFile, base: Base, ceremony: Ceremony): boolean {
  return isDeepStrictEqual(
    { verifiers, verificationKeys },
    JSON.parse(JSON.stringify(addKeys(base.network, ceremony))),
  );
}

async function verify(context: Context, ceremony: Required<Ceremony>): Promise<void> {
  await (await import("../ceremony/verify.ts")).verifyCeremony(context, ceremony.folder, "refuse");
  for (const line of await describeKeys(addKeys({}, ceremony))) context.output.warn(line);
}
