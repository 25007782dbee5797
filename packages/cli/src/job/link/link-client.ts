import type { LinkClient } from "@quorate/sdk/internal/links";
import type { Context } from "../../framework/context.ts";
import { getRelayClient } from "../../network/relay-client.ts";

/** The selected network's market and servers. A link never chooses them. */
export async function getLinkClient(context: Context): Promise<LinkClient> {
  return { relays: getRelayClient(context), client: await context.reader() };
}
