import { readKeyAddress } from "../account/key-files.ts";
import type { Context } from "../framework/context.ts";
import { type LeaveOptions, type LeavingServer, leave } from "../server/leave.ts";
import { readAllTokens } from "../server/return-funds.ts";
import { getDataAccess, loadDataProvider } from "./access.ts";
import { dataProviderDataFolder, dataProviderFolder, readDataProviderSettings } from "./settings.ts";

/** `data-provider leave` */
export async function leaveQueryMarket(context: Context, options: LeaveOptions): Promise<void> {
  const { home } = context;
  const { provider, agentKey, offers } = readDataProviderSettings(home);
  const { readDomainWork } = await loadDataProvider();
  const offered = offers.map(({ token }) => token);

  const server: LeavingServer = {
    role: "data-provider",
    provider,
    reader: await context.queryReader(),
    tokens: await readAllTokens(context, offered),
    agentKeys: [agentKey],
    agents: [readKeyAddress(home, agentKey)],
    folder: dataProviderFolder(home),
    dataDir: dataProviderDataFolder(home),
    listWork: async () => readDomainWork(await getDataAccess(context)),
  };
  await leave(context, server, options);
}
