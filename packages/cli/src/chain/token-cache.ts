import { join } from "node:path";
import { type Address, FatalError } from "@quorate/core/internal";
import * as z from "zod";
import { withErrorCode } from "../framework/exit-codes.ts";
import { parseFile } from "../input/json-file.ts";
import { safeWriteFile } from "../state/atomic-write.ts";

/** A token's symbol and decimals. */
export type TokenUnit = { readonly symbol: string; readonly decimals: number };

const schema: z.ZodType<Readonly<Record<string, TokenUnit>>, unknown> = z.record(
  z.string(),
  z.strictObject({ symbol: z.string(), decimals: z.int().min(0).max(255) }),
);

/**
 * Caches token units as first read, so that an RPC endpoint can't change an amount by reporting other decimals later.
 */
export function openTokenCache(
  home: string,
  chainId: number,
): {
  find(token: Address): TokenUnit | undefined;
  keep(token: Address, unit: TokenUnit): void;
} {
  const file = join(home, "tokens.json");
  const getKey = (token: Address): string => `${chainId}/${token.toLowerCase()}`;
  const read = (): Readonly<Record<string, TokenUnit>> => {
    try {
      return schema.parse(parseFile(file));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "ENOENT") return {};
      if (!(error instanceof SyntaxError || error instanceof z.ZodError)) throw withErrorCode(error, file);
      throw new FatalError(
        "TOKENS_INVALID",
        `${file} can't be used. Move it away: the units of your tokens are read from the chain again.`,
        { cause: error },
      );
    }
  };
  return {
    find: (token) => read()[getKey(token)],
    keep(token, { symbol, decimals }) {
      const text = JSON.stringify({ ...read(), [getKey(token)]: { symbol, decimals } }, null, 2);
      try {
        safeWriteFile(file, `${text}\n`);
      } catch {
        // If the disk is full or read-only, the next command reads it from the chain again, with the same checks.
      }
    },
  };
}
