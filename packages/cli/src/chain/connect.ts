import { join } from "node:path";
import type { JobSettings } from "@quorate/sdk/internal";
import { fileCheckStore, openConnection } from "@quorate/sdk/internal/node";
import { type Connection, fileQueryStore, type Token } from "@quorate/sdk/node";
import type { Context } from "../framework/context.ts";
import { jobStore } from "../job/store/job-stores.ts";
import { getFileSecrets, queryFolder } from "../query/queries.ts";
import { getRunStore } from "../state/run-store.ts";
import { readTrust } from "../state/trust-file.ts";

/** What a command adds to the state folder's settings. */
type CommandSettings = {
  readonly token?: Token | undefined;
  readonly jobs?: Pick<JobSettings, "run" | "referenceRun" | "history" | "via">;
};

/** Opens the SDK's connection with the selected network and account, and the state folder's stores. */
export async function connect(context: Context, { token, jobs = {} }: CommandSettings = {}): Promise<Connection> {
  const { home, sending, output } = context;
  const connection = await context.signingConnection();
  const market = { network: context.network().network, trustPolicy: readTrust(home) };

  const secrets = await getFileSecrets(context);
  const stores = {
    directory: home,
    jobs: { keyStore: jobStore(context), runStore: getRunStore(home), sending },
    queries: {
      queryStore: fileQueryStore({ directory: queryFolder(context), ...secrets }),
      checkStore: fileCheckStore({ directory: join(queryFolder(context), "checks"), ...secrets }),
      sending,
    },
  };
  return openConnection({ market, connection, token, stores, jobs, warn: (message) => output.warn(message) });
}
