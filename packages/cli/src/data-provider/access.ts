import type { Context } from "../framework/context.ts";
import { explainMissingPackage } from "../query/queries.ts";
import { dataProviderDataFolder, readDataProviderSettings } from "./settings.ts";

/** Imported lazily, because other commands need neither provers nor the records database. */
export async function loadDataProvider(): Promise<typeof import("@quorate/domain/internal")> {
  try {
    return await import("@quorate/domain/internal");
  } catch (error) {
    throw explainMissingPackage(error, "@quorate/domain");
  }
}

/** The data folder, and the key that decrypts it. */
export async function getDataAccess(
  context: Context,
): Promise<{ readonly dataDir: string; readonly account: Awaited<ReturnType<Context["account"]>> }> {
  const { agentKey } = readDataProviderSettings(context.home);
  return { dataDir: dataProviderDataFolder(context.home), account: await context.account(agentKey) };
}
