// Checks a sample as its reader would.
import { utf8 } from "@quorate/core/internal";
import { type CheckedCertificate, checkCertificate, type MarketClient } from "@quorate/sdk";
import { checkLink, type LinkClient, openLink, parseLinkFile } from "@quorate/sdk/internal/links";
import { memoryRelays } from "../../../packages/sdk/src/testing/memory-relays.ts";
import { type Chain, createChainClient, type Demand, released, type Sample, type View } from "./samples.ts";

/** No server has anything, so a link shows only what its file holds. */
export function createLinkClient(chain: Chain): LinkClient {
  const client = { ...released.market, public: createChainClient(chain) } as MarketClient;
  return { client, relays: memoryRelays(released.market) };
}

function toWord({ verdict, caveats, isIncomparable }: CheckedCertificate): string {
  if (verdict === "accepted") return caveats.length > 0 ? "amber" : "green";
  return isIncomparable ? "incomparable" : verdict;
}

async function checkView(view: View, { again, ...required }: Demand, chain: Chain): Promise<string> {
  const table = view.table === undefined ? undefined : utf8(view.table);
  const accepts = { ...released.market, providers: released.providers, table, ...required };
  const options = { client: createChainClient(chain), accepts, again };
  if ("certificate" in view) {
    // A hash alone names no account, so its reader names the one that ran the job.
    const own = required.rules === undefined ? undefined : JSON.parse(view.certificate).request.requester;
    return toWord(await checkCertificate(view.certificate, { ...options, accepts: { requester: own, ...accepts } }));
  }

  const opened = await openLink(createLinkClient(chain), parseLinkFile(view.linkFile));
  const words = opened.results.map(async (result) => {
    if (result.state !== "found") return result.state;

    const { results } = await checkLink(opened, { ...options, certificate: result.certificate });
    return results.map(toWord).join();
  });
  return (await Promise.all(words)).join("+");
}

/** For each demand, one word for each view. A link's results are joined by `+`. */
export async function checkSample({ views, demands, chain }: Sample): Promise<Record<string, string>> {
  const verdicts: Record<string, string> = {};
  for (const [label, demand] of Object.entries(demands)) {
    const words = await Promise.all(views.map((view) => checkView(view, demand, chain)));
    verdicts[label] = words.join(" ");
  }
  return verdicts;
}
