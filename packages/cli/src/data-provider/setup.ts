import { existsSync } from "node:fs";
import { readGasPrice } from "@quorate/chain/internal";
import { FatalError } from "@quorate/core";
import type { DatasetDefinition } from "@quorate/proofs/internal";
import { getAuthorization } from "@quorate/sdk/internal/actions";
import { isLeaving, setLeaving } from "@quorate/service/internal";
import type { Command } from "commander";
import { type Address, isAddressEqual } from "viem";
import { isSafe } from "../account/external-accounts.ts";
import { writeSafeFile } from "../account/safe-file.ts";
import { createSafeOption } from "../account/safe-option.ts";
import { chooseToken, getDefaultAmounts } from "../chain/token.ts";
import { findDirectory } from "../directory/store.ts";
import { syncDirectory } from "../directory/sync.ts";
import { action } from "../framework/action.ts";
import { type Context, reloadContext } from "../framework/context.ts";
import { parseDuration } from "../input/units.ts";
import { confirm, requireYes } from "../job/request/panel.ts";
import { fundServer, isRevoked, parseTarget, readGasTarget } from "../server/funding.ts";
import { ask, beginSetup, type GuidedOptions, withGuidedOptions } from "../server/guided-setup.ts";
import { findAgent } from "../server/running.ts";
import { findClockProblems, findRpcProblems, requireNoProblem } from "../server/setup-checks.ts";
import { createDataProvider, getSavedDefinitionPath, readDefinition } from "./create.ts";
import { moveOffers } from "./new-keys.ts";
import { getNeededCircuits } from "./offers.ts";
import {
  dataProviderDataFolder,
  dataProviderFolder,
  findDataProviderSettings,
  type OfferSettings,
  readDataProviderSettings,
} from "./settings.ts";
import { type InitOptions, withDataProviderOptions } from "./setup-options.ts";
import { sendAll } from "./transactions.ts";

/** Gas that the server reserves per answer, at twice the current price. */
const ANSWER_GAS = 1_040_000n;

type SetupOptions = Omit<InitOptions, "name"> & GuidedOptions & { readonly name?: string };

/** Registers `data-provider setup` and `init`. */
export function setupCommands(command: Command): void {
  withGuidedOptions(withDataProviderOptions(command.command("setup [definition]")))
    .description("become a data provider, step by step. Run it again to see what's missing")
    .option("--name <text>", "name that people see")
    .option("--query-market <address>", "address of the QueryMarket, if the chain has no known one")
    .addOption(createSafeOption())
    .action(action(setup));
  withDataProviderOptions(command.command("init <definition>"))
    .description("register your dataset, and create your agent's key")
    .requiredOption("--name <text>", "name that people see")
    .addOption(createSafeOption())
    .action(action(init));
}

async function init(context: Context, file: string, options: InitOptions): Promise<void> {
  const listed = Object.entries(context.network().network.verifierAddresses ?? {}).map((each) => each.join("="));
  const { files, transactionsToSend } = await createDataProvider(context, file, { verifier: listed, ...options });
  if (isSafe(context.home, files.provider) && transactionsToSend.length > 0) {
    const next = `Afterward: ${context.next("data-provider setup")}`;
    return await writeSafeFile(context, files.provider, "data-provider init", transactionsToSend, {
      result: files,
      next,
    });
  }
  const made = { ...files, transactions: await sendAll(context, transactionsToSend) };
  context.output.result(made, [
    `Data provider ${made.provider}, agent ${made.agent}.`,
    `Dataset ${made.dataset}, registered on chain.`,
    `Read and adapt the settings: ${made.settings}`,
    `Next: ${context.next("data-provider setup")}. It pays in money for bonds, and sends the agent gas money.`,
  ]);
}

/** Sets up everything a data provider needs to answer queries, except the records. */
export async function setup(typed: Context, named: string | undefined, options: SetupOptions): Promise<void> {
  const { home, output } = typed;
  const known = findDataProviderSettings(home);
  const kept = existsSync(getSavedDefinitionPath(home)) ? getSavedDefinitionPath(home) : undefined;
  const file =
    named ?? kept ?? (await ask(typed, "File with the definition of your data", "quorate data-provider setup FILE"));
  const definition = await readDefinition(file);

  const begun = await beginSetup(typed, options, known?.provider, "domain");
  if (known !== undefined && findDirectory(begun) !== undefined) await syncDirectory(begun);
  const context = reloadContext(begun);

  const name = options.name ?? known?.name ?? (await ask(context, "Name that people see", "--name"));
  const offered = options.ceremony === undefined ? (known?.offers ?? []) : [];
  // Replacing a stolen agent key is urgent, and verifying new proving keys takes minutes.
  const isNewAgent = options.agentKey !== undefined && options.agentKey !== known?.agentKey;
  const current = options.verifier === undefined && !isNewAgent ? await moveOffers(context, offered) : offered;
  const verifier = await askVerifiers(context, definition, options.verifier ?? [], current);
  const { symbol } = await chooseToken(context, options.token);
  const price =
    known === undefined
      ? {
          price:
            options.price ??
            (await ask(
              context,
              `Your price for an answer, in ${symbol}`,
              "--price",
              getDefaultAmounts({ symbol }).price,
            )),
        }
      : {};

  const { files, transactionsToSend: planned } = await createDataProvider(context, file, {
    ...options,
    name,
    verifier,
    ...price,
    confirmNewAgent: () => confirmNewAgent(context, options),
  });
  const { provider, agent, dataset } = files;

  // A Safe sends everything in one batch.
  const hasSafe = isSafe(home, provider);
  const urgent = planned.filter(({ isUrgent }) => isUrgent === true && !hasSafe);
  const transactionsToSend = planned.filter((transaction) => !urgent.includes(transaction));
  const sentFirst = urgent.length === 0 ? [] : await sendAll(context, urgent);

  const problems = (await Promise.all([findRpcProblems(context), findClockProblems(context)])).flat();
  for (const problem of problems) output.warn(`${problem}.`);

  const token = await chooseToken(context, options.token);
  const reader = await context.queryReader();
  const offers = readDataProviderSettings(context.home).offers.filter((offer) =>
    isAddressEqual(offer.token as Address, token.address),
  );
  const bond = offers.reduce((max, offer) => (BigInt(offer.bond) > max ? BigInt(offer.bond) : max), 0n);

  const found = await getAuthorization(reader, { provider, agent, token: token.address });
  if (isRevoked(found, Number((await reader.public.getBlock()).timestamp))) {
    throw new FatalError(
      "AGENT_REVOKED",
      `You revoked the agent ${agent}, so nothing was paid. ` +
        "If its key is safe, let it sign again with quorate data-provider init. Otherwise, add --agent-key NEW.",
    );
  }

  const gasPrice = await readGasPrice(reader.public);
  const funding = await fundServer(
    context,
    { reader, signer: () => context.querySigner(), isSafe: hasSafe },
    provider,
    {
      agent,
      token,
      bond: parseTarget(options.deposit, "--deposit", token, [
        isLeaving(dataProviderDataFolder(home)) ? bond : 1n,
        bond * 10n,
      ]),
      gas: await readGasTarget(reader, options.gas, {
        provider,
        agent,
        dailyCost: ANSWER_GAS * gasPrice,
        lifetimeS: parseDuration(options.valid, "--valid"),
      }),
      also: transactionsToSend.map(({ description: words }) => words),
    },
    options,
  );
  setLeaving(dataProviderDataFolder(home), false);

  const steps = [...funding, ...transactionsToSend];
  if (hasSafe && steps.length > 0) {
    const next = `Afterward, check that you can answer: ${typed.next("data-provider setup")}`;
    return await writeSafeFile(context, provider, "data-provider setup", steps, { result: files, next });
  }

  const transactions = [...sentFirst, ...(await sendAll(context, transactionsToSend))];
  requireNoProblem("Your data provider can't answer yet", problems);

  const isRunning = (await findAgent(dataProviderFolder(home))) !== undefined;
  const next =
    `Next: ${typed.next("data-provider import FILE")}, then ${typed.next("data-provider login ISSUER")} ` +
    `or ${typed.next("data-provider codes FILE")}, then ${typed.next("data-provider start")}`;
  output.result({ ...files, transactions }, [
    `${name} (${provider}) can answer queries about dataset ${dataset}${isRunning || known !== undefined ? "" : ", once it has records"}.`,
    `Prices apply now, and its other settings from its next start: ${files.settings}`,
    ...(isRunning ? [] : [next]),
  ]);
}

async function confirmNewAgent(context: Context, options: SetupOptions): Promise<void> {
  requireYes(context, options);
  await confirm(
    context,
    "A new agent key ends all codes and open checks. Replace it?",
    "Nothing was changed.",
    options,
  );
}

/** Picks a verifier per circuit: from the options, the current offers or the network, or else by asking. */
async function askVerifiers(
  context: Context,
  definition: DatasetDefinition,
  named: readonly string[],
  offers: readonly OfferSettings[],
): Promise<readonly string[]> {
  const all = [...named];
  for (const [circuit, isNeeded] of Object.entries(getNeededCircuits(definition))) {
    if (!isNeeded || named.some((text) => text.startsWith(`${circuit}=`))) continue;
    const address =
      offers.findLast((offer) => offer.circuit === circuit)?.verifier ??
      context.network().network.verifierAddresses?.[circuit] ??
      (await ask(context, `Address of the contract that verifies ${circuit}`, `--verifier ${circuit}=ADDRESS`));
    all.push(`${circuit}=${address.replace(`${circuit}=`, "")}`);
  }
  return all;
}
