import { type Roster, signStatement } from "@quorate/sdk/internal/directory";
import { readDirectory } from "../directory/store.ts";
import { addStatements } from "../directory/sync.ts";
import type { Context } from "../framework/context.ts";

/** In a market that isn't listed on its chain, the launcher's signature changes the roster. The next sync publishes it. */
export async function signRoster(context: Context, lists: Pick<Roster, "founders" | "members">): Promise<void> {
  const { deployment, roster: previous } = readDirectory(context);
  const roster = await signStatement(deployment, await context.messageSigner(), lists, previous);
  await addStatements(context, { roster, entries: [] });
}
