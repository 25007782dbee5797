import type { Context } from "./context.ts";
import { domainData, readDomainSettings } from "./domain-files.ts";
import { notInstalled } from "./queries.ts";

/** Imported lazily, because other commands need neither provers nor the records database. */
export async function loadDomain(): Promise<typeof import("@quorate/domain")> {
  try {
    return await import("@quorate/domain");
  } catch (error) {
    throw notInstalled(error, "@quorate/domain");
  }
}

/** The data folder, and the key that decrypts it. */
export async function accessOf(
  context: Context,
): Promise<{ readonly dataDir: string; readonly account: Awaited<ReturnType<Context["account"]>> }> {
  const { agentKey } = readDomainSettings(context.home);
  return { dataDir: domainData(context.home), account: await context.account(agentKey) };
}
