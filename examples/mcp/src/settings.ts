import { existsSync, readFileSync } from "node:fs";
import { parseEnv } from "node:util";
import type { Hex } from "viem";
import * as z from "zod";

const schema = z.strictObject({
  PRIVATE_KEY: z.custom<Hex>((key) => /^0x[0-9a-f]{64}$/i.test(`${key}`), "expected 0x and 64 hex digits"),
  NETWORK: z.string().min(1),
  MAX_PRICE: z.string().min(1),
  DAILY_BUDGET: z.string().min(1),
  RPC_URL: z.string().optional(),
  TRUST: z.string().optional(),
});

/** Reads `.env`. It ignores the environment, where `PRIVATE_KEY` may be another wallet's. */
export function readSettings(): z.infer<typeof schema> {
  if (!existsSync(".env")) throw new Error("There's no .env yet. Create it with: npm run setup");

  const { data, error } = schema.safeParse(parseEnv(readFileSync(".env", "utf8")));
  if (error) throw new Error(`Correct .env:\n${z.prettifyError(error)}`);
  return data;
}
