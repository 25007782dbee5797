// Ends the agent keys' right to sign. Their limits stay on chain, so that `setup` can renew them. A key that its owner
// revoked has none, and stays revoked.
import type { Address } from "@quorate/core/internal";
import {
  type AuthorizeAgentParameters,
  authorizeAgent,
  encodeAuthorizeAgent,
  getAuthorization,
} from "@quorate/sdk/internal/actions";
import { getAddress } from "viem";
import type { SafeStep } from "../account/safe-file.ts";
import type { Context } from "../framework/context.ts";
import type { Holdings } from "./return-funds.ts";

type Agents = Pick<Holdings, "provider" | "reader" | "tokens"> & {
  /** The addresses of its current and former agents, even of those whose key files are lost. */
  readonly agents: readonly Address[];
};

/** The parameters that end each authorization in force. */
export async function listEndings({
  provider,
  reader,
  tokens,
  agents,
}: Agents): Promise<readonly AuthorizeAgentParameters[]> {
  const { timestamp } = await reader.public.getBlock();
  const endings: AuthorizeAgentParameters[] = [];
  for (const agent of new Set(agents.map((each) => getAddress(each)))) {
    for (const { address: token } of tokens) {
      const { maxBondPerSeat, minCommitWindow, validUntil } = await getAuthorization(reader, {
        provider,
        agent,
        token,
      });
      if (validUntil > timestamp)
        endings.push({ agent, token, maxBondPerSeat: maxBondPerSeat || 1n, minCommitWindow, validUntil: 0 });
    }
  }
  return endings;
}

/** Ends every authorization in force. Returns what it did, in sentences. */
export async function endAuthorizations(context: Context, server: Agents): Promise<readonly string[]> {
  const { reader } = server;
  const client = { ...(await context.signer()), market: reader.market };

  const lines = new Set<string>();
  for (const ending of await listEndings(server)) {
    await context.sending(() => authorizeAgent(client, { ...ending, signal: context.signal }));
    lines.add(`Ended the authorization of the agent ${ending.agent}.`);
  }
  return [...lines];
}

/** The same as {@link endAuthorizations}, as steps for a Safe. */
export async function planEndings(server: Agents): Promise<readonly SafeStep[]> {
  return (await listEndings(server)).map((ending) => ({
    description: `end the authorization of the agent ${ending.agent}`,
    calls: [encodeAuthorizeAgent({ market: server.reader.market, ...ending })],
  }));
}
