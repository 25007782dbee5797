import { isQuorateError } from "@quorate/core";
import { findApp } from "../queries/checks/find-app.ts";
import type { LinkClient } from "../verify/read/read-link.ts";

/** The web app that a link's URL names. Without any, it names a relay, and only a pasted link opens. */
export async function chooseApp(
  { client, relays }: LinkClient,
  { app, signal }: { readonly app: string | undefined; readonly signal?: AbortSignal | undefined },
): Promise<string> {
  if (app !== undefined) return app;
  try {
    return await findApp({ network: { chainId: client.chainId }, jobMarket: client.market, relays }, signal);
  } catch (error) {
    if (!isQuorateError(error, "APP_NOT_FOUND")) throw error;
    return `${relays.urls[0]}/`;
  }
}
