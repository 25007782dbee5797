import { tokensOf } from "@quorate/chain/internal";
import { ZodError } from "zod";
import { type NetworkConfig, parseNetwork } from "../../../src/config.ts";
import { wholeNumber } from "../../lib/format.ts";

/** A network's settings as the text of the editor's fields. */
export type NetworkDraft = Readonly<
  Record<
    | "name"
    | "chainId"
    | "market"
    | "queryMarket"
    | "fromBlock"
    | "confirmations"
    | "firstVisitBlocks"
    | "index"
    | "rpc"
    | "rpcBatch"
    | "relays"
    | "domains"
    | "tokens",
    string
  >
>;

/**
 * A network as an editor shows it.
 *
 * @param network - Undefined for a new network.
 */
export function toNetworkDraft(network: NetworkConfig | undefined): NetworkDraft {
  return {
    name: network?.name ?? "",
    chainId: network === undefined ? "" : String(network.chainId),
    market: network?.market ?? "",
    queryMarket: network?.queryMarket ?? "",
    fromBlock: String(network?.fromBlock ?? 0),
    confirmations: String(network?.confirmations ?? 2),
    firstVisitBlocks: String(network?.firstVisitBlocks ?? 20_000),
    index: network?.index ?? "",
    rpc: (network?.rpc ?? []).join("\n"),
    rpcBatch: String(network?.rpcLimits?.batch ?? ""),
    relays: (network?.relays ?? []).join("\n"),
    domains: (network?.domains ?? []).join("\n"),
    tokens: (network?.tokens ?? [])
      .map(({ address, symbol, decimals }) => `${address} ${symbol} ${decimals}`)
      .join("\n"),
  };
}

/**
 * Reads what was typed.
 *
 * @param base - Supplies the fields that the editor doesn't show.
 * @throws FatalError `SITE_CONFIG_INVALID` naming every field that is wrong.
 */
export function parseNetworkDraft(draft: NetworkDraft, base: NetworkConfig | undefined): NetworkConfig {
  const queryMarket = draft.queryMarket.trim();
  const index = draft.index.trim();
  const batch = draft.rpcBatch.trim();
  const { batch: _, ...others } = base?.rpcLimits ?? {};
  const rpcLimits = { ...others, ...(batch === "" ? {} : { batch: wholeNumber(batch) }) };
  return parseNetwork({
    name: draft.name.trim(),
    chainId: wholeNumber(draft.chainId),
    rpc: lines(draft.rpc),
    market: draft.market.trim(),
    ...(queryMarket === "" ? {} : { queryMarket }),
    ...(base?.jobOrders === undefined || base.market !== draft.market.trim() ? {} : { jobOrders: base.jobOrders }),
    ...(base?.verifiers === undefined ? {} : { verifiers: base.verifiers }),
    ...(base?.verifierAddresses === undefined ? {} : { verifierAddresses: base.verifierAddresses }),
    ...(base?.verificationKeys === undefined ? {} : { verificationKeys: base.verificationKeys }),
    ...(base?.agreement === undefined || base.rpc.join() !== lines(draft.rpc).join()
      ? {}
      : { agreement: base.agreement }),
    ...(base?.foundingProviders === undefined ||
    base.chainId !== wholeNumber(draft.chainId) ||
    base.market !== draft.market.trim()
      ? {}
      : {
          foundingProviders: base.foundingProviders,
          ...(base.listedServers && { listedServers: base.listedServers }),
        }),
    ...(base?.beaconRelays === undefined ? {} : { beaconRelays: base.beaconRelays }),
    ...(base?.paymaster === undefined || base.chainId !== wholeNumber(draft.chainId)
      ? {}
      : { paymaster: base.paymaster }),
    ...(base?.demo === undefined ? {} : { demo: base.demo }),
    tokens: lines(draft.tokens).map((line) => {
      const [address, symbol, decimals = ""] = line.split(/[\s,]+/);
      const known = tokensOf(wholeNumber(draft.chainId)).find((token) => token.symbol === line.toUpperCase());
      if (known !== undefined) return { address: known.address, symbol: known.symbol, decimals: known.decimals };
      return { address, symbol, decimals: wholeNumber(decimals) };
    }),
    relays: lines(draft.relays),
    domains: lines(draft.domains),
    fromBlock: wholeNumber(draft.fromBlock),
    confirmations: wholeNumber(draft.confirmations),
    firstVisitBlocks: wholeNumber(draft.firstVisitBlocks),
    ...(index === "" ? {} : { index }),
    ...(Object.keys(rpcLimits).length === 0 ? {} : { rpcLimits }),
  });
}

/** What to enter in a field that the schema refuses. */
const ADVICE: NetworkDraft = {
  name: "Enter a name of up to 60 characters.",
  chainId: "Enter a whole number above 0.",
  market: "Enter an address: 0x and 40 hexadecimal characters.",
  queryMarket: "Enter an address: 0x and 40 hexadecimal characters.",
  fromBlock: "Enter a whole number.",
  confirmations: "Enter a whole number from 1 to 1000.",
  firstVisitBlocks: "Enter a whole number from 1 to 10 million.",
  index: "Enter a full web address.",
  rpc: "Enter 1 to 8 full web addresses, one per line.",
  rpcBatch: "Enter a whole number above 0.",
  relays: "Enter full web addresses, one per line.",
  domains: "Enter full web addresses, one per line.",
  tokens: "Enter a token's address, symbol and decimals on each line.",
};

/** Advice for each field that an error of {@link parseNetworkDraft} is about. Empty if it's about anything else. */
export function findFieldProblems(error: unknown): Partial<NetworkDraft> {
  const issues = error instanceof Error && error.cause instanceof ZodError ? error.cause.issues : [];
  const fields = issues.map(({ path: [name] }) => (name === "rpcLimits" ? "rpcBatch" : name) as keyof NetworkDraft);
  return fields.every((name) => name in ADVICE) ? Object.fromEntries(fields.map((name) => [name, ADVICE[name]])) : {};
}

function lines(text: string): string[] {
  return text.split("\n").flatMap((line) => (line.trim() === "" ? [] : [line.trim()]));
}
