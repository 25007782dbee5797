// Ethers decrypts key files (Web3 Secret Storage, version 3). They're validated first, because ethers puts no limit on
// the work that a file can demand, and its errors don't say which field is damaged.
import type { Hex } from "viem";
import * as z from "zod";
import { loadEthers } from "./load-ethers.ts";

/** For scrypt or PBKDF2. This takes about a minute, and is 64 times geth's default. */
const MAX_ROUNDS = 2 ** 27;

const bytes = z
  .string()
  .regex(/^(0x)?([0-9a-f]{2})*$/i)
  .transform((text) => text.replace(/^0x/i, ""));
const count = z.coerce.number().int().positive();
const common = { salt: bytes, dklen: count.pipe(z.literal(32)) };
const schema = z.object({
  version: count.pipe(z.literal(3)),
  address: z.string().nullish(),
  crypto: z.object({
    cipher: z.literal("aes-128-ctr"),
    cipherparams: z.object({ iv: bytes.refine(({ length }) => length === 32) }),
    ciphertext: bytes.refine(({ length }) => length === 64),
    mac: bytes.refine(({ length }) => length === 64),
    kdf: z.string().regex(/^(scrypt|pbkdf2)$/i),
    kdfparams: z.union([
      z.object({ ...common, n: count, r: count, p: count }),
      z.object({ ...common, c: count, prf: z.string().regex(/(^|-)sha(256|512)$/) }),
    ]),
  }),
});

/** A keystore's content, or why it couldn't be decrypted. */
export type Unlocked =
  | { readonly kind: "key"; readonly privateKey: Hex; readonly address: string | undefined }
  | { readonly kind: "wrong-passphrase" }
  | { readonly kind: "damaged"; readonly why: string };

/** Decrypts a keystore's JSON text. */
export async function unlock(content: string, passphrase: string): Promise<Unlocked> {
  const damaged = (why: string): Unlocked => ({ kind: "damaged", why });
  const parsed = schema.safeParse(parseAnyCase(content));
  if (!parsed.success) {
    const part = parsed.error.issues[0]?.path.join(".");
    return damaged(part ? `Its ${part} is missing or wrong.` : "It's cut off, or in another format.");
  }
  const { crypto, address } = parsed.data;
  const { kdfparams } = crypto;
  if (("c" in kdfparams ? kdfparams.c : kdfparams.n * kdfparams.r * kdfparams.p) > MAX_ROUNDS)
    return damaged("It would take too long to open.");
  const { decryptKeystoreJson, isError } = await loadEthers();
  // Ethers normalizes a passphrase, and geth doesn't. Bytes are used as they are.
  for (const spelling of new Set([passphrase.normalize("NFKC"), passphrase])) {
    try {
      const { privateKey } = await decryptKeystoreJson(JSON.stringify({ crypto }), Buffer.from(spelling));
      return { kind: "key", privateKey: privateKey as Hex, address: address || undefined };
    } catch (error) {
      if (isError(error, "INVALID_ARGUMENT") && error.argument === "password") continue;
      // The error isn't passed on, because it may show what was decrypted.
      return damaged("Its crypto.kdfparams are wrong or need more memory than there is, or it doesn't hold a key.");
    }
  }
  return { kind: "wrong-passphrase" };
}

/** Some tools write `Crypto`. */
function parseAnyCase(content: string): unknown {
  try {
    return JSON.parse(content, (_, value: unknown) =>
      typeof value === "object" && value !== null
        ? Object.fromEntries(Object.entries(value).map(([name, inner]) => [name.toLowerCase(), inner]))
        : value,
    );
  } catch {
    return undefined;
  }
}
