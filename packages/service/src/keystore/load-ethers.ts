import { scrypt } from "node:crypto";

/** Enough for N = 2^20, the most that other tools ask for. */
const MAX_SCRYPT_BYTES = 2 ** 30 + 2 ** 20;

type Ethers = Pick<typeof import("ethers"), "decryptKeystoreJson" | "encryptKeystoreJson" | "isError">;

/** Loads ethers on first use, because it's large. It gets Node's scrypt, which is faster and runs off the main thread. */
export async function loadEthers(): Promise<Ethers> {
  const { decryptKeystoreJson, encryptKeystoreJson, isError, scrypt: ethersScrypt } = await import("ethers");
  ethersScrypt.register(
    (password, salt, N, r, p, length) =>
      new Promise<Uint8Array>((resolve, reject) => {
        const options = { N, r, p, maxmem: MAX_SCRYPT_BYTES };
        scrypt(password, salt, length, options, (error, key) => (error ? reject(error) : resolve(key)));
      }),
  );
  return { decryptKeystoreJson, encryptKeystoreJson, isError };
}
