import { join } from "node:path";
import { type Address, FatalError } from "@quorate/core/internal";
import { parseTrustPolicy, type TrustPolicy } from "@quorate/sdk/steps";
import { withErrorCode } from "../framework/exit-codes.ts";
import { parseFile } from "../input/json-file.ts";
import { safeWriteFile } from "./atomic-write.ts";

export function trustFile(home: string): string {
  return join(home, "trust.json");
}

/**
 * Reads the trust policy. Without a file, the default trusts no one who isn't listed.
 *
 * @throws FatalError `TRUST_POLICY_INVALID`, naming the invalid fields.
 */
export function readTrust(home: string): TrustPolicy {
  const file = trustFile(home);
  let value: unknown;
  try {
    value = parseFile(file);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return parseTrustPolicy({ version: 1 });
    if (!(error instanceof SyntaxError)) throw withErrorCode(error, file);
    throw new FatalError(
      "TRUST_POLICY_INVALID",
      `${file} can't be used. ${error.message}. Fix it, or move it away to start again.`,
      { cause: error },
    );
  }
  return parseTrustPolicy(value);
}

export function writeTrust(home: string, policy: TrustPolicy): void {
  const text = JSON.stringify(
    policy,
    (_key, value: unknown) => (typeof value === "bigint" ? value.toString() : value),
    2,
  );
  safeWriteFile(trustFile(home), `${text}\n`);
}

/** Removes a provider from both the trust list and the deny list. */
export function withoutProvider(policy: TrustPolicy, address: Address): TrustPolicy {
  return {
    ...policy,
    allow: policy.allow.filter(({ provider }) => provider.toLowerCase() !== address.toLowerCase()),
    deny: policy.deny.filter(({ provider }) => provider.toLowerCase() !== address.toLowerCase()),
  };
}
