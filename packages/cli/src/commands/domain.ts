import { FatalError } from "@quorate/core";
import {
  authorizeAgent,
  getAgentReserve,
  getAuthorization,
  type MarketClient,
  readDataset,
  registerDataset,
  setAgentReserve,
  setPublisher,
} from "@quorate/sdk";
import { createLogger } from "@quorate/service";
import { encodeProfile } from "@quorate/wire";
import type { Command } from "commander";
import { type Address, type Hex, isAddressEqual, keccak256, numberToHex, zeroAddress } from "viem";
import { action } from "../action.ts";
import type { Context } from "../context.ts";
import { accessOf, loadDomain } from "../domain-access.ts";
import {
  type DomainSettings,
  domainConfigOf,
  domainData,
  findDomainSettings,
  type OfferSettings,
  readDomainSettings,
  writeDomainSettings,
} from "../domain-files.ts";
import { ask, begin, type GuidedOptions, withGuide } from "../guided.ts";
import { type InstallOptions, install, installCommand } from "../install-service.ts";
import { readJsonFile } from "../json-file.ts";
import { keyAddress, keyNames } from "../key-files.ts";
import { loadQueries, verifiersOf } from "../queries.ts";
import { shellWord } from "../shell-word.ts";
import { type PapersOptions, papersOf, withPapersOptions } from "../statement-options.ts";
import { gasLevelOf, levelOf, supply } from "../supply.ts";
import { chooseToken, type Token } from "../token.ts";
import { parseAddress, parseDay, parseDuration, parseWhole } from "../units.ts";
import { importCommand, mappingCommand } from "./domain-import.ts";

/** How long the provider's signed name is good, seconds; `domain init` signs it anew. */
const PROFILE_S = 180 * 86_400;

/** Gas that the server sets aside for an answer, at twice today's price. */
const ANSWER_GAS = 720_000n;

type InitOptions = {
  readonly name: string;
  readonly verifier?: readonly string[];
  readonly price?: string;
  readonly bond?: string;
  readonly window?: string;
  readonly grace: string;
  readonly agentKey?: string;
  readonly valid: string;
  readonly reserve?: string;
  readonly host?: string;
  readonly port?: string;
};

/** Options of `domain init` that are kept once they were chosen: said again, they count; left out, they stay. */
const defaults = {
  price: "1",
  bond: "1",
  window: "1h",
  agentKey: "domain-agent",
  host: "127.0.0.1",
  port: "7500",
} as const;

type RegisterOptions = PapersOptions & {
  readonly codeLife: string;
  readonly correct?: boolean;
  readonly new?: boolean;
};

/** `quorate domain`: an organization that answers questions about its records. */
export function domainCommand(command: Command): void {
  withGuide(withDomainOptions(command.command("setup <definition>")))
    .description("become a data provider, step by step. Run it again to see what's missing")
    .option("--name <text>", "name that people see")
    .option("--query-market <address>", "market for questions, if the chain has no known one")
    .action(action(setup));
  withDomainOptions(command.command("init <definition>"))
    .description("describe your data, and make your server's key")
    .requiredOption("--name <text>", "name that people see")
    .action(action(init));

  mappingCommand(command);
  importCommand(command);

  withPapersOptions(command.command("register <reference>"))
    .description("register a person who showed you an ID, and make their code")
    .option("--code-life <duration>", "how long the code is valid", "7d")
    .option("--correct", "correct the ID details: they have a new ID, or there was a typo")
    .option("--new", "it's another person, though a reference looks similar")
    .action(
      action(async (context, reference: string, options: RegisterOptions) => {
        const papers = papersOf(options);
        const codeLifeS = parseDuration(options.codeLife, "--code-life");
        const { registerSubject } = await loadDomain();
        const { code, expiry, person, isNew, isEnrolled } = await registerSubject({
          ...(await accessOf(context)),
          reference,
          papers,
          correct: options.correct,
          isNew: options.new,
          codeLifeS,
        });
        context.output.result({ reference, code, expiry, person, isNew, isEnrolled }, [
          ...(isEnrolled && options.correct === true
            ? [
                "They're still enrolled. They see what changed with quorate subject record, or on the page My records, and accept it. They need the code only if they lost their key.",
              ]
            : []),
          ...(isNew ? [`No record names "${reference}" yet. Check it if there should be some.`] : []),
          `Code ${code}, good until ${new Date(expiry * 1_000).toISOString()}.`,
          `Give it to this person only: quorate subject enrol ${code} --provider ${readDomainSettings(context.home).provider} --url URL`,
          "URL is where they reach your server.",
        ]);
      }),
    );

  command
    .command("rename <reference> <right-one>")
    .description("correct a mistyped reference. The person's records, key and code stay")
    .action(
      action(async (context, reference: string, to: string) => {
        const { renameSubject } = await loadDomain();
        await renameSubject({ ...(await accessOf(context)), reference, to });
        context.output.result({ reference: to, before: reference }, [
          `"${reference}" is "${to}" now. Nothing changes for this person. Correct the reference in your own system, too.`,
        ]);
      }),
    );

  command
    .command("publish")
    .description("publish changes. A running server does it by itself")
    .action(
      action(async (context) => {
        const { publishOnce } = await loadDomain();
        const account = await context.account(readDomainSettings(context.home).agentKey);
        const published = await publishOnce(domainConfigOf(context), context.signal, {
          account,
          logger: context.logger,
        });
        context.output.result(
          { published },
          published.length === 0
            ? ["Nothing changed since the last publication."]
            : published.map(
                ({ dataset, root, changes, transaction }) =>
                  `${dataset}: root ${root}, ${changes} leaves changed, transaction ${transaction ?? "unknown"}`,
              ),
        );
      }),
    );

  command
    .command("start")
    .description("answer questions until Ctrl-C. The log is JSON on standard error")
    .action(action(start));
  installCommand(command).action(
    action((context, options: InstallOptions) =>
      install(context, { name: "domain", key: readDomainSettings(context.home).agentKey }, options),
    ),
  );

  command
    .command("status")
    .description("show records, people, questions, and what needs your attention")
    .action(
      action(async (context) => {
        const { domainStatus } = await loadDomain();
        const status = await domainStatus(await accessOf(context));
        const { datasets, subjects, enrolled, sharing, toEnrol, questions } = status;
        context.output.result(status, [
          ...datasets.map(({ name, records, pending }) => `${name}: ${records} records, ${pending} not published yet`),
          `${subjects} people, ${enrolled} enrolled`,
          `Questions: ${Object.entries(questions)
            .map(([phase, count]) => `${count} ${phase}`)
            .join(", ")}`,
          ...(toEnrol.length === 0
            ? []
            : [
                `Their ID details became somebody else's, so nobody can ask about them: ${toEnrol.join(", ")}. If that was a mistake, import the right ones with --correct. If not, register them again and hand out the new codes.`,
              ]),
          ...sharing.map(
            (group) =>
              `${group.join(", ")} enrolled with the same nullifier key, so their records share one budget. Register all but one of them again and hand out the new codes.`,
          ),
        ]);
      }),
    );

  command
    .command("audit")
    .description("list who asked what, when, and how it ended")
    .option("--subject <reference>", "only questions about this person")
    .option("--since <date>", "only questions since this day, YYYY-MM-DD")
    .action(
      action(async (context, options: { subject?: string; since?: string }) => {
        // The first second of the day where the person is.
        const since =
          options.since === undefined
            ? undefined
            : new Date(`${parseDay(options.since, "--since")}T00:00:00`).getTime() / 1_000;
        const { auditLog } = await loadDomain();
        const entries = await auditLog({ ...(await accessOf(context)), reference: options.subject, since });
        context.output.result(
          { entries },
          entries.length === 0
            ? ["The log has no such question."]
            : entries.map(
                ({ reference, asker, outcome, reason, quotedAt, query }) =>
                  `${new Date(quotedAt * 1_000).toISOString()}  ${reference}  ${asker}  ${outcome}${reason === undefined ? "" : ` (${reason})`}  ${numberToHex(query, { size: 32 })}`,
              ),
        );
      }),
    );
}

function withDomainOptions(command: Command): Command {
  return command
    .option("--verifier <circuit=address...>", "contracts that check the proofs, by kind of question")
    .option("--price <amount>", "price of an answer (default: 1, or no change)")
    .option("--bond <amount>", "what you lose if you don't answer in time (default: 1, or no change)")
    .option("--window <duration>", "time to answer (default: 1h, or no change)")
    .option("--grace <duration>", "how long people may still ask about older data. You can't change this later", "1h")
    .option("--agent-key <name>", "name of the server's key (default: domain-agent)")
    .option("--valid <duration>", "how long the server may sign for you", "90d")
    .option("--reserve <amount>", "part of your balance the server can never use (default: no change)")
    .option(
      "--host <address>",
      "address to listen on; put a proxy with TLS in front (default: 127.0.0.1, or no change)",
    )
    .option("--port <number>", "port; 0 takes a free one (default: 7500, or no change)");
}

async function init(context: Context, file: string, options: InitOptions): Promise<void> {
  const made = await makeDomain(context, file, options);
  context.output.result(made, [
    `Domain provider ${made.provider}, agent ${made.agent}.`,
    `Data set ${made.dataset}, registered on chain.`,
    `Read and adapt the settings: ${made.settings}`,
    `Next: ${context.next(`domain setup ${shellWord(file)}`)}. It pays in money for bonds, and sends the agent gas money.`,
  ]);
}

/** From nothing to where questions can be answered, but for the records. */
async function setup(
  typed: Context,
  file: string,
  options: Omit<InitOptions, "name"> & GuidedOptions & { readonly name?: string },
): Promise<void> {
  const known = findDomainSettings(typed.home);
  const context = await begin(typed, options, known?.provider, "provider");
  const name = options.name ?? known?.name ?? (await ask(context, "Name that people see", "--name"));
  const made = await makeDomain(context, file, { ...options, name });
  const { provider, agent } = made;
  const token = await chooseToken(context, undefined);
  const reader = await context.queryReader();
  const offers = readDomainSettings(context.home).offers.filter((offer) =>
    isAddressEqual(offer.token as Address, token.address),
  );
  const bond = offers.reduce((most, offer) => (BigInt(offer.bond) > most ? BigInt(offer.bond) : most), 0n);
  const gasPrice = await reader.public.getGasPrice();
  await supply(
    context,
    { reader, signer: () => context.querySigner() },
    provider,
    {
      agent,
      token,
      bond: levelOf(options.deposit, "--deposit", token, [1n, bond * 10n]),
      gas: gasLevelOf(reader.chainId, options.gas, ANSWER_GAS * gasPrice),
    },
    options,
  );
  typed.output.result(made, [
    `${name} can answer questions about data set ${made.dataset}, once it has records.`,
    `Next: ${typed.next("domain import SOURCE")}, then ${typed.next("domain register REFERENCE")} for each person, then ${typed.next("domain start")}`,
  ]);
}

type MadeDomain = {
  readonly provider: Address;
  readonly agent: Address;
  readonly dataset: Hex;
  /** Path of the settings. */
  readonly settings: string;
  readonly transactions: readonly Hex[];
};

async function makeDomain(context: Context, file: string, options: InitOptions): Promise<MadeDomain> {
  const { home, output, signal } = context;
  const { proofs } = await loadQueries();
  const { initDomain, signDomainProfile } = await loadDomain();
  const definition = readJsonFile(file, "definition of a data set", proofs.parseDatasetDefinition);
  const token = await chooseToken(context, undefined);
  const lifetime = parseDuration(options.valid, "--valid");
  const grace = parseDuration(options.grace, "--grace");
  const reserve = options.reserve === undefined ? undefined : token.parse(options.reserve, "--reserve");
  const given = offersOf(options, definition, token);
  const known = findDomainSettings(home);
  const client = await context.querySigner();
  const provider = client.account.address;
  if (known !== undefined && !isAddressEqual(known.provider, provider)) {
    throw new FatalError(
      "USAGE_WRONG_KEY",
      `The domain provider of ${home} is ${known.provider}, the chosen key is ${provider}. Name the provider's key with --account.`,
    );
  }
  for (const { circuit, verifier } of given) await requireVerifier(context, client, circuit, verifier as Address);

  const agentKey = known?.agentKey ?? options.agentKey ?? defaults.agentKey;
  if (options.agentKey !== undefined && options.agentKey !== agentKey) {
    throw new FatalError(
      "USAGE_WRONG_KEY",
      `The agent's key is ${agentKey}: it opens the state, which no other one does. Leave out --agent-key.`,
    );
  }
  if (!keyNames(home).includes(agentKey)) {
    await context.createKey(agentKey);
    output.step(`made the agent's key ${agentKey}`);
  }
  const agent = keyAddress(home, agentKey);
  const { chainId, market } = client;
  const { dataset, definitionHash } = await initDomain({
    dataDir: domainData(home),
    account: await context.account(agentKey),
    chainId,
    market,
    provider,
    definition,
  });
  const offers = offersWith(known?.offers ?? [], dataset, given, options);
  const named = { name: options.name, agent, lifetimeS: PROFILE_S };
  const profile = await signDomainProfile(named, client.account, { chainId, market });
  const settings: DomainSettings = {
    ...known,
    listen: listenOf(known?.listen, options),
    version: 1,
    provider,
    agentKey,
    name: options.name,
    profile: encodeProfile(profile),
    offers,
  };
  const settingsFile = writeDomainSettings(home, settings);

  // What the chain has already is not sent again: a killed init goes on where it was.
  const sent = await context.sending(async () => {
    const hashes: Hex[] = [];
    const registered = await readDataset(client, { dataset });
    if (isAddressEqual(registered.provider, zeroAddress)) {
      output.progress("registering the data set");
      hashes.push(
        (await registerDataset(client, { definition: definitionHash, grace, publisher: agent, signal })).hash,
      );
    } else if (!isAddressEqual(registered.publisher, agent)) {
      output.progress("naming the agent as publisher");
      hashes.push((await setPublisher(client, { dataset, publisher: agent, signal })).hash);
    }
    const authorization = await authorize(client, agent, token, settings.offers, lifetime, reserve, signal);
    return authorization === undefined ? hashes : [...hashes, authorization];
  });
  return { provider, agent, dataset, settings: settingsFile, transactions: sent };
}

/** Lets the agent sign quotes with the bonds that are offered. */
async function authorize(
  client: MarketClient & { readonly account: { readonly address: Address } },
  agent: Address,
  token: Token,
  offers: readonly OfferSettings[],
  lifetime: number,
  reserve: bigint | undefined,
  signal: AbortSignal,
): Promise<Hex | undefined> {
  const mine = offers.filter((offer) => isAddressEqual(offer.token as Address, token.address));
  const maxBondPerSeat = mine.reduce((most, { bond }) => (BigInt(bond) > most ? BigInt(bond) : most), 0n);
  const minCommitWindow = Math.min(...mine.map(({ window }) => window), 2 ** 32 - 1);
  const { timestamp } = await client.public.getBlock();
  const now = Number(timestamp);
  const found = await getAuthorization(client, { provider: client.account.address, agent, token: token.address });
  const isEnough =
    found.validUntil >= now + lifetime / 2 &&
    found.maxBondPerSeat >= maxBondPerSeat &&
    found.minCommitWindow <= minCommitWindow;
  if (isEnough || mine.length === 0) {
    const which = { provider: client.account.address, agent, token: token.address };
    if (reserve === undefined || (await getAgentReserve(client, which)) === reserve) return undefined;
    return (await setAgentReserve(client, { agent, token: token.address, reserve, signal })).hash;
  }
  const { hash } = await authorizeAgent(client, {
    agent,
    token: token.address,
    maxBondPerSeat,
    minCommitWindow,
    validUntil: now + lifetime,
    ...(reserve === undefined ? {} : { reserve }),
    signal,
  });
  return hash;
}

/** Where the agent listens: as it did, but for what was said now. */
function listenOf(known: unknown, { host, port }: InitOptions): { readonly host: string; readonly port: number } {
  const before = { host: defaults.host, port: Number(defaults.port), ...(known as object | undefined) };
  return {
    ...before,
    ...(host === undefined ? {} : { host }),
    ...(port === undefined ? {} : { port: parseWhole(port, "--port", 0, 65_535) }),
  };
}

/** All offers with those of a data set: what is offered already changes by what was said now, and may be edited in the file. */
function offersWith(
  known: readonly OfferSettings[],
  dataset: Hex,
  given: readonly Omit<OfferSettings, "dataset">[],
  { price, bond, window }: InitOptions,
): readonly OfferSettings[] {
  if (!known.some((offer) => offer.dataset === dataset))
    return [...known, ...given.map((offer) => ({ dataset, ...offer }))];
  return known.map((offer) => {
    const now = given.find(({ circuit }) => circuit === offer.circuit);
    if (offer.dataset !== dataset || now === undefined) return offer;
    return {
      ...offer,
      verifier: now.verifier,
      ...(price === undefined ? {} : { price: now.price }),
      ...(bond === undefined ? {} : { bond: now.bond }),
      ...(window === undefined ? {} : { window: now.window }),
    };
  });
}

type Definition = { readonly attributes: readonly unknown[]; readonly scorecards: readonly unknown[] };

/** One price for each circuit that the definition needs and a verifier is named for. */
function offersOf(options: InitOptions, definition: Definition, token: Token): Omit<OfferSettings, "dataset">[] {
  const price = token.parse(options.price ?? defaults.price, "--price").toString();
  const bond = token.parse(options.bond ?? defaults.bond, "--bond").toString();
  const window = parseDuration(options.window ?? defaults.window, "--window");
  const needed: Readonly<Record<string, boolean>> = {
    "sealed-answer": definition.attributes.length > 0,
    scorecard: definition.scorecards.length > 0,
  };
  const named = (options.verifier ?? []).map((text) => {
    const at = text.indexOf("=");
    const circuit = text.slice(0, Math.max(at, 0));
    if (needed[circuit] === undefined) {
      throw new FatalError(
        "USAGE_VERIFIER",
        `--verifier ${text} names no circuit. Write sealed-answer=0x… or scorecard=0x….`,
      );
    }
    return { circuit, verifier: parseAddress(text.slice(at + 1), "--verifier") };
  });
  const missing = Object.keys(needed).find(
    (circuit) => needed[circuit] === true && !named.some((verifier) => verifier.circuit === circuit),
  );
  if (missing !== undefined) {
    throw new FatalError(
      "USAGE_VERIFIER",
      `The definition needs a verifier of ${missing}: --verifier ${missing}=0x…. Its address is where the network's contracts are listed.`,
    );
  }
  return named
    .filter(({ circuit }) => needed[circuit] === true)
    .map(({ circuit, verifier }) => ({ circuit, verifier, token: token.address, price, bond, window }));
}

/** Askers take known verifiers only: an offer with another one would sell nothing. */
async function requireVerifier(
  context: Context,
  client: MarketClient,
  circuit: string,
  verifier: Address,
): Promise<void> {
  const code = await client.public.getCode({ address: verifier });
  const known = await verifiersOf(context.network().network);
  const found = keccak256(code ?? "0x");
  if (known[circuit as keyof typeof known].some((hash) => hash === found)) return;
  throw new FatalError(
    "VERIFIER_UNKNOWN",
    `${verifier} isn't a known verifier of ${circuit} (code hash ${found}). Check the address, or add the hash: quorate network add NAME --verifier ${circuit}=${found}.`,
  );
}

async function start(context: Context): Promise<void> {
  const { output, signal } = context;
  const { agentKey } = readDomainSettings(context.home);
  const { runDomain } = await loadDomain();
  await runDomain(domainConfigOf(context), signal, {
    account: await context.account(agentKey),
    logger: createLogger({ level: "info", stream: process.stderr }),
    onStandby: () => output.step("standing by: another agent leads, and this one takes over if it stops"),
    onReady: ({ url, healthUrl }) =>
      output.result({ ready: true, pid: process.pid, url, healthUrl }, [
        `Answering at ${url}${healthUrl === undefined ? "" : `; health at ${healthUrl}/health`}. Ctrl-C ends it.`,
      ]),
  });
  output.step("the agent has ended; open questions wait for it: start it again before their deadlines");
}
