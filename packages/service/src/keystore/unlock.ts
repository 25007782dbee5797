// Reads Web3 Secret Storage, version 3, with Node's own ciphers. Ethers, which writes these files, would add a fifth of a second to every
// command, and can't say what's wrong with one.
import { createDecipheriv, pbkdf2, scrypt } from "node:crypto";
import { promisify } from "node:util";
import { bytesToHex, type Hex, keccak256 } from "viem";
import * as z from "zod";

/** Of scrypt or PBKDF2: about a minute, and 64 times what geth asks for. */
const MAX_ROUNDS = 2 ** 27;
/** Room for N = 2^20, the most that other tools ask for. */
const MAX_SCRYPT_BYTES = 2 ** 30 + 2 ** 20;

const bytes = z
  .string()
  .regex(/^(0x)?([0-9a-f]{2})*$/i)
  .transform((text) => Buffer.from(text.replace(/^0x/i, ""), "hex"));
const count = z.coerce.number().int().positive();
const common = { salt: bytes, dklen: count.pipe(z.literal(32)) };
const schema = z.object({
  version: count.pipe(z.literal(3)),
  address: z.string().nullish(),
  crypto: z.object({
    cipher: z.literal("aes-128-ctr"),
    cipherparams: z.object({ iv: bytes.refine(({ length }) => length === 16) }),
    ciphertext: bytes.refine(({ length }) => length === 32),
    mac: bytes.refine(({ length }) => length === 32),
    kdf: z.string().regex(/^(scrypt|pbkdf2)$/i),
    kdfparams: z.union([
      z.object({ ...common, n: count, r: count, p: count }),
      z.object({ ...common, c: count, prf: z.string().regex(/(^|-)sha(256|512)$/) }),
    ]),
  }),
});
type Settings = z.output<typeof schema>["crypto"]["kdfparams"];

/** What a key file holds, or why it gives nothing. */
export type Unlocked =
  | { readonly kind: "key"; readonly privateKey: Hex; readonly address: string | undefined }
  | { readonly kind: "wrong-passphrase" }
  | { readonly kind: "damaged"; readonly why: string };

/**
 * Decrypts a key file.
 *
 * @param content Its text.
 * @param passphrase As typed.
 */
export async function unlock(content: string, passphrase: string): Promise<Unlocked> {
  const damaged = (why: string): Unlocked => ({ kind: "damaged", why });
  const parsed = schema.safeParse(parseAnyCase(content));
  if (!parsed.success) {
    const part = parsed.error.issues[0]?.path.join(".");
    return damaged(part ? `Its ${part} is missing or wrong.` : "It's cut off, or in another format.");
  }
  const { cipherparams, ciphertext, mac, kdfparams } = parsed.data.crypto;
  if (("c" in kdfparams ? kdfparams.c : kdfparams.n * kdfparams.r * kdfparams.p) > MAX_ROUNDS)
    return damaged("It would take too long to open.");
  // Ethers normalizes a passphrase, and geth doesn't.
  for (const spelling of new Set([passphrase.normalize("NFKC"), passphrase])) {
    const key = await derive(spelling, kdfparams).catch(() => undefined);
    if (key === undefined) return damaged("Its crypto.kdfparams are wrong, or need more memory than there is.");
    if (!mac.equals(keccak256(Buffer.concat([key.subarray(16), ciphertext]), "bytes"))) continue;
    const privateKey = createDecipheriv("aes-128-ctr", key.subarray(0, 16), cipherparams.iv).update(ciphertext);
    return { kind: "key", privateKey: bytesToHex(privateKey), address: parsed.data.address || undefined };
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

function derive(passphrase: string, settings: Settings): Promise<Buffer> {
  const { salt, dklen } = settings;
  if ("c" in settings) return promisify(pbkdf2)(passphrase, salt, settings.c, dklen, settings.prf.slice(-6));
  const { n: N, r, p } = settings;
  return new Promise((resolve, reject) => {
    const options = { N, r, p, maxmem: MAX_SCRYPT_BYTES };
    scrypt(passphrase, salt, dklen, options, (error, key) => (error ? reject(error) : resolve(key)));
  });
}
