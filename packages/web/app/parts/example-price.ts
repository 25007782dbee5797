import { type Manifest, utf8 } from "@quorate/core/internal";
import { argumentsOf, findProgram } from "@quorate/programs";
import { engines } from "@quorate/sandbox/internal";
import {
  estimateCost,
  JOB_DEFAULTS,
  resolveLimits,
  suggestMaxPrice,
  suggestSettlementFee,
} from "@quorate/sdk/internal/jobs";
import { listProviders, type TrustPolicy } from "@quorate/sdk/internal/steps";
import type { Session } from "../connection/index.ts";
import { story } from "./story.ts";
import { filterSelected, getSupply, listCandidates, listPrices, listSelected, selectProviders } from "./supply.ts";

/** Prices the home page's example for the providers that the checkout card preselects. */
export async function priceExample(
  { network, relays }: Session,
  policy: TrustPolicy,
  signal: AbortSignal,
): Promise<bigint | undefined> {
  const token = network.tokens[0]?.address;
  const engine = engines.find(({ name }) => name === "quickjs");
  const source = await findProgram(story.program)?.source();
  if (token === undefined || engine === undefined || source === undefined) return undefined;
  const program = `${story.program}.js`;
  const args = [...argumentsOf(story.settings)];
  const manifest: Manifest = { version: 1, engine, program, args, env: {}, limits: resolveLimits() };
  const files = new Map([[program, utf8(source)]]).set(story.file, utf8(story.table));
  const supply = getSupply(await listProviders(relays, { signal }), policy, { manifest, files });
  const { seats } = JOB_DEFAULTS;
  const selection = selectProviders(supply, {
    policy,
    removals: {},
    founders: network.foundingProviders,
    chosen: undefined,
    seats,
  });
  const getPrices = (carrierFee: bigint): readonly bigint[] => {
    const candidates = listCandidates(supply, { token, carrierFee });
    const selected = listPrices(filterSelected(candidates, selection));
    return selected.length >= seats ? selected : listPrices(candidates);
  };

  const priceCeiling = suggestMaxPrice(getPrices(0n)) ?? 0n;
  const carrierFee = suggestSettlementFee(listSelected(supply, selection), {
    ...supply,
    wishes: { token, priceCeiling },
  });
  return estimateCost(getPrices(carrierFee), { options: { token, priceCeiling, carrierFee } }).likelyCost;
}
