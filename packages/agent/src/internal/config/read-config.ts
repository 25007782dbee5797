import { FatalError } from "@quorate/core";
import { loadPolicyFile } from "@quorate/service/internal";
import { type AgentConfig, agentConfigSchema } from "./config.ts";
import { type Policy, policySchema } from "./policy.ts";

/** A configuration with its policy file loaded. */
export type ReadConfig = AgentConfig & { readonly policy: Policy; readonly policyFile?: string | undefined };

/**
 * Validates a configuration, and loads its policy file if it names one.
 *
 * @throws FatalError `AGENT_CONFIG`, `POLICY_INVALID`, `POLICY_MISSING`.
 */
export async function parseConfig(input: unknown): Promise<ReadConfig> {
  const parsed = agentConfigSchema.safeParse(input);
  if (!parsed.success) {
    const issues = parsed.error.issues.map(({ path, message }) => `${path.join(".") || "configuration"}: ${message}`);
    throw configError(`${issues.join("; ")}.`);
  }
  const { policy } = parsed.data;
  const config = {
    ...parsed.data,
    policyFile: typeof policy === "string" ? policy : undefined,
    policy: typeof policy === "string" ? await loadPolicyFile(policy, policySchema) : policy,
  };
  const named = new Set(config.rpcUrls).size;
  const asked = config.policy.finality.endpoints;
  if (named < asked)
    throw configError(
      `policy.finality.endpoints asks for ${asked} different endpoints, but rpcUrls has ${named}. Add more. ` +
        "On a local chain, set it to 1 in the policy.",
    );
  if (config.policy.keeper?.enabled && config.jobOrders === undefined)
    throw configError(
      "policy.keeper is enabled, but the network has no order contract. Add the network file that names jobOrders, " +
        "or turn the keeper off.",
    );
  return config;
}

/** Creates the error for an invalid configuration. */
export function configError(message: string): FatalError {
  return new FatalError("AGENT_CONFIG", `The agent's configuration isn't valid. ${message}`, {
    docsPath: "operate/agent-policy.md",
  });
}
