// Checks of the relays, the providers and the data providers.

import { readGasPrice } from "@quorate/chain/internal";
import type { Address } from "@quorate/core/internal";
import {
  connectRelays,
  describeShortage,
  isContractAccount,
  isVerifierReplaced,
  limitSignal,
} from "@quorate/sdk/internal";
import { getAccount, getAuthorization } from "@quorate/sdk/internal/actions";
import { listMembers, listUrls } from "@quorate/sdk/internal/directory";
import { download } from "@quorate/sdk/internal/node";
import { listProviders } from "@quorate/sdk/internal/steps";
import { type DomainInfo, domainInfoSchema, judgeRelayRoom } from "@quorate/wire/internal";
import { isAddressEqual, zeroAddress } from "viem";
import { chooseToken, listNetworkTokens } from "../chain/token.ts";
import { findProposedFounders } from "../directory/founders.ts";
import { findDirectory } from "../directory/store.ts";
import type { Context } from "../framework/context.ts";
import { getRelayClient } from "../network/relay-client.ts";
import { estimateDefaultBond } from "../provider/tokens.ts";
import type { Network } from "../state/config.ts";
import { readTrust } from "../state/trust-file.ts";
import { type Authorized, judgeAuthorizations } from "./authorizations.ts";
import { attempt, type Finding } from "./finding.ts";

type Listing = Awaited<ReturnType<typeof listProviders>>[number];

/** How many providers a job takes by default. */
const PANEL_SIZE = 3;

/** Anyone can publish a profile, and each takes RPC calls to check. */
const MAX_STRANGERS = 20;

/** The gas that an agent sets aside for a job by default. */
const JOB_GAS = 1_000_000n;

export async function checkRelays(context: Context): Promise<readonly Finding[]> {
  const { relays } = context.network().network;
  const findings = (await Promise.all(relays.map((url) => checkRelay(context, url)))).flat();
  const working = findings.filter(({ status }) => status === "ok").length;
  if (working > 1) return findings;

  const state = working === 0 ? "None works, and jobs need one." : "Only one works, so new jobs stop if it does.";
  const command = findDirectory(context) === undefined ? "relay start" : "serve --url URL";
  const text = `${state} Any member can run another: quorate ${command}`;
  return [...findings, { status: working === 0 ? "failed" : "warning", subject: "relays", text }];
}

async function checkRelay(context: Context, url: string): Promise<readonly Finding[]> {
  const { logger, signal } = context;
  const { network } = context.network();
  const subject = `relay ${url}`;
  const warn = (text: string): Finding[] => [{ status: "warning", subject, text }];

  const relay = connectRelays({ ...network, relays: [url] }, logger, context.reader);
  const [state] = await relay.status({ signal, sender: findOwnAddress(context) });
  if (state?.info === undefined)
    return warn("It doesn't answer. Its operator has to check the server and its certificate.");
  if (
    !state.info.markets.some(
      ({ chainId, market }) => chainId === network.chainId && isAddressEqual(market, network.market),
    )
  )
    return warn("It serves other markets. Its operator has to add this one.");

  const skewS = relay.clockBehindS?.();
  if (skewS !== undefined)
    return warn(`Its clock and yours differ by ${Math.round(Math.abs(skewS))} s. Set the wrong one.`);

  const providers = await listProviders(relay, { signal }).catch(() => undefined);
  if (providers === undefined) return warn("It doesn't list providers. Its operator has to read its log.");

  const room = judgeRelayRoom([state]);
  if (!room.ok) return warn(`For your account, ${room.detail}.`);

  const text = `providers online: ${providers.filter(({ isOnline }) => isOnline).length}`;
  return [{ status: "ok", subject, text }, ...room.warnings.flatMap((warning) => warn(`${warning}.`))];
}

/** Without a usable key, which is another finding, it's the address that stands for any stranger. */
function findOwnAddress(context: Context): Address {
  try {
    return context.address();
  } catch {
    return zeroAddress;
  }
}

export async function checkProviders(context: Context): Promise<readonly Finding[]> {
  const listings = await listProviders(getRelayClient(context), { signal: context.signal });
  const { accept, allow, deny } = readTrust(context.home);
  const founders = findProposedFounders(context) ?? context.network().network.foundingProviders ?? [];
  const isOn = (list: readonly { provider: Address }[], account: Address): boolean =>
    list.some(({ provider }) => isAddressEqual(provider, account));

  const others = listings
    .filter(({ isOnline, profile }) => isOnline && !isOn(founders, profile.provider))
    .map(({ profile }) => profile);
  const allowed = others.filter(({ provider }) => isOn(allow, provider));
  const strangers = others.filter(({ provider }) => !isOn(allow, provider)).slice(0, MAX_STRANGERS);

  const findings: Finding[] = [];
  const authorized: Authorized[] = [];
  let busy = 0;
  for (const { provider } of [...founders, ...allowed, ...strangers]) {
    const listing = listings.find(({ profile }) => isAddressEqual(profile.provider, provider));
    const name = founders.find((founder) => founder.provider === provider)?.name;
    const subject = `provider ${provider} (${name ?? "no founder"})`;
    let validUntil = 0;
    const found = await attempt(subject, async () => {
      const [checked, quotas] = await Promise.all([
        checkProvider(context, provider, listing),
        checkQuotas(context, listing),
      ]);
      const own = { status: checked.status, text: checked.text };
      validUntil = checked.validUntil ?? 0;
      return (quotas.ok ? [own, ...quotas.warnings] : quotas.warnings).map((finding) => ({ subject, ...finding }));
    });
    const isReady = found[0]?.status === "ok";
    const shortage = isReady && listing?.shortage !== undefined ? judgeShortage(listing.shortage) : undefined;
    findings.push(...found);
    if (shortage !== undefined) findings.push({ status: "warning", subject, text: shortage.text });

    const isTrusted = !isOn(deny, provider) && (accept !== "allow-list" || isOn(allow, provider));
    if (isTrusted && isReady) authorized.push({ name: name ?? provider, validUntil });
    if (isTrusted && shortage?.affectsMembers) busy++;
  }

  const usable = authorized.length;
  findings.push(...judgeAuthorizations(authorized, PANEL_SIZE, Date.now() / 1_000));
  if (usable - busy >= PANEL_SIZE) return findings;
  if (usable >= PANEL_SIZE) {
    const text = `A default job needs ${PANEL_SIZE}, and ${busy} of your ${usable} are busy. Wait for their jobs to end.`;
    return [...findings, { status: "failed", subject: "providers", text }];
  }

  const ready = findings.filter(({ status }) => status === "ok").length;
  const advice = ready > usable ? describeTrust(context, founders.length) : "More have to join, or start their agents.";
  const text = `A default job needs ${PANEL_SIZE} that are ready and that you trust, and you have ${usable}. ${advice}`;
  return [...findings, { status: "failed", subject: "providers", text }];
}

/** Checks an agent's own quotas. Those that everybody shares are a finding about the relay. */
async function checkQuotas(
  context: Context,
  listing: Listing | undefined,
): Promise<{ readonly ok: boolean; readonly warnings: readonly Omit<Finding, "subject">[] }> {
  if (listing === undefined) return { ok: true, warnings: [] };

  const [sender = listing.profile.provider] = listing.profile.body.agents;
  const states = await getRelayClient(context).status({ signal: context.signal, sender });
  const own = states.flatMap(({ url, info }) => {
    const usage = Object.entries(info?.usage ?? {}).filter(([quota]) => quota.endsWith("PerSender"));
    return info === undefined ? [] : [{ url, info: { ...info, usage: Object.fromEntries(usage) } }];
  });

  const { ok, detail, warnings } = judgeRelayRoom(own);
  const texts = ok ? warnings.map((warning) => `Its ${warning}.`) : [`For its agent, ${detail}.`];
  return { ok, warnings: texts.map((text) => ({ status: "warning", text })) };
}

function judgeShortage(code: string): { readonly text: string; readonly affectsMembers: boolean } {
  const affectsMembers = !code.startsWith("STRANGER_");
  const effect = affectsMembers ? "a default job gets no offer" : "only admitted requesters get offers";
  return { affectsMembers, text: `It ${describeShortage(code)}, so ${effect} for now.` };
}

function describeTrust(context: Context, founders: number): string {
  const allow = context.next("trust allow ADDRESS");
  if (founders > 0) return `To trust more: ${context.next("trust founders")}, or ${allow}`;
  return `The launcher can name founders with quorate network admit. Or choose your own: ${allow}`;
}

/** A provider that is ready also has the end of its agent's authorization. */
async function checkProvider(
  context: Context,
  provider: Address,
  listing: Listing | undefined,
): Promise<Omit<Finding, "subject"> & { readonly validUntil?: number }> {
  const warn = (problem: string, command = "setup") =>
    ({ status: "warning", text: `${problem} Its operator has to run: quorate provider ${command}` }) as const;
  const offline = warn("No relay lists it as online.", "start");
  if (listing === undefined) {
    if (!(await isContractAccount(await context.publicClient(), provider))) return offline;
    const rule = "A Safe is listed while its agent runs with a name and an authorization, by up-to-date relays.";
    return warn(`No relay lists it as online. ${rule}`, "setup --name NAME, and start the agent");
  }

  const [agent = provider] = listing.profile.body.agents;
  const [reader, token] = await Promise.all([context.reader(), chooseToken(context, undefined)]);
  const [{ free, locked }, { validUntil, maxBondPerSeat }, wei, gasPrice, { timestamp }] = await Promise.all([
    getAccount(reader, { token: token.address, account: provider }),
    getAuthorization(reader, { token: token.address, provider, agent }),
    reader.public.getBalance({ address: agent }),
    readGasPrice(reader.public),
    reader.public.getBlock(),
  ]);

  const isUnauthorized = !isAddressEqual(agent, provider) && validUntil <= timestamp;
  const lacksGas = wei < JOB_GAS * gasPrice;
  if (free + locked === 0n && (isUnauthorized || lacksGas))
    return { status: "warning", text: describeLeft("provider") };
  if (!listing.isOnline && listing.notReady === undefined) return offline;
  if (isUnauthorized) return warn("Its agent's key isn't authorized.");
  if (lacksGas) return warn("Its agent lacks the gas for a job.");
  if (!listing.isOnline && listing.notReady !== "bond") return warn("Its agent runs, but isn't ready.", "status");

  const terms = listing.terms?.tokens[token.address.toLowerCase() as Address];
  if (terms === undefined) return warn(`It publishes no price in ${token.symbol}.`, "status");

  const bond = estimateDefaultBond(terms.prices.base);
  const needed = `a default job's bond is up to about ${token.format(bond)}`;
  const isLimited = terms.bond.most < bond || (!isAddressEqual(agent, provider) && maxBondPerSeat < bond);
  if (free < bond && free + locked >= bond)
    return warn(`Open jobs lock ${token.format(locked)} of its deposit, and ${needed}.`, "deposit AMOUNT");
  if (free < bond) return warn(`It has ${token.format(free)} free, and ${needed}.`, "deposit AMOUNT");
  if (isLimited) return warn(`Its highest bond is too low: ${needed}.`, "setup --max-bond AMOUNT");

  const text = `seen recently, with an authorized key, gas, and ${token.format(free)} for bonds`;
  return { status: "ok", text, validUntil: isAddressEqual(agent, provider) ? Number.POSITIVE_INFINITY : validUntil };
}

export async function checkDataProviders(context: Context): Promise<readonly Finding[]> {
  const directory = findDirectory(context);
  if (directory === undefined) return [];

  const { network } = context.network();
  const check = async (url: string): Promise<Finding> => {
    const signal = limitSignal(context.signal, 10_000);
    const info = await download(`${url}/v1/info`, 1024 ** 2, signal, "error")
      .then((bytes) => domainInfoSchema.parse(JSON.parse(new TextDecoder().decode(bytes))))
      .catch(() => undefined);

    const owners = listMembers(directory).filter(({ dataProviderUrl }) => dataProviderUrl === url);
    const hasDeposit = async (): Promise<boolean> =>
      (await Promise.all(owners.map(({ signer }) => hasQueryDeposit(context, signer)))).includes(true);
    return { subject: `data provider ${url}`, ...(await judgeDataProvider(network, info, hasDeposit)) };
  };
  return await Promise.all(listUrls(directory, "dataProviderUrl", network.relays).map(check));
}

/** @param info - What its agent says, if it answers. */
export async function judgeDataProvider(
  network: Pick<Network, "queryMarket" | "verifiers" | "verifierAddresses">,
  info: Pick<DomainInfo, "market" | "datasets"> | undefined,
  hasDeposit: () => Promise<boolean>,
): Promise<Omit<Finding, "subject">> {
  const warn = (text: string) => ({ status: "warning", text }) as const;
  if (info === undefined || info.market.toLowerCase() !== network.queryMarket?.toLowerCase()) {
    if (!(await hasDeposit())) return warn(describeLeft("data-provider"));
    return warn(
      "It has stopped, or its URL doesn't reach it. To start it, its operator runs: quorate data-provider start",
    );
  }

  // An agent in a container keeps answering after its operator has left.
  const offers = info.datasets.flatMap((dataset) => dataset.offers);
  if (offers.some(({ bond }) => bond > 0n) && !(await hasDeposit())) return warn(describeLeft("data-provider"));
  if (!offers.some(({ circuit, verifierCodeHash }) => isVerifierReplaced(network, circuit, verifierCodeHash)))
    return { status: "ok", text: "answers" };
  return warn(
    "Its offers use keys that the market has replaced. Its operator has to join with the current link, " +
      "run quorate data-provider setup, and restart it.",
  );
}

async function hasQueryDeposit(context: Context, account: Address): Promise<boolean> {
  const { network } = context.network();
  if (network.queryMarket === undefined) return false;

  const reader = await context.queryReader();
  const balances = await Promise.all(listNetworkTokens(network).map((token) => getAccount(reader, { token, account })));
  return balances.some(({ free, locked }) => free + locked > 0n);
}

/** The chain can't tell a member who left from one who never paid in. */
function describeLeft(role: "provider" | "data-provider"): string {
  return `It has left the market, or hasn't paid in yet. To take part, its operator runs: quorate ${role} setup`;
}
