// Reads the app's store the way any script on its site could.
import type { Page } from "@playwright/test";
import { decodeValue } from "../../../../packages/web/app/data/value-text.ts";

/** A decrypted record. A setting or a draft also has a name and a value. */
export type StoredRecord = { readonly text: string; readonly name?: string; readonly value?: unknown };

/** The records of the page's site, by key. */
export async function readStored(page: Page): Promise<Record<string, StoredRecord>> {
  const entries = (await page.evaluate(decryptAll)).map(([key, text]) => {
    if (!/^(settings|drafts)\//.test(key)) return [key, { text }];
    const [name = "", value = ""] = text.split("\n");
    return [key, { text, name: JSON.parse(name), value: decodeValue(value) }];
  });
  return Object.fromEntries(entries);
}

/** Runs in the page. */
async function decryptAll(): Promise<(readonly [key: string, text: string])[]> {
  const finish = <Value>(request: IDBRequest<Value>): Promise<Value> =>
    new Promise((resolve) => request.addEventListener("success", () => resolve(request.result)));
  const toBytes = (...parts: string[]) => Uint8Array.from(parts.map(atob).join(""), (char) => char.charCodeAt(0));

  if (!(await indexedDB.databases()).some(({ name }) => name === "quorate/store")) return [];
  const database = await finish(indexedDB.open("quorate/store"));
  const transaction = database.transaction(["keys", "records"]);
  const [secret, keys, texts] = await Promise.all([
    finish(transaction.objectStore("keys").get("records")),
    finish(transaction.objectStore("records").getAllKeys()),
    finish(transaction.objectStore("records").getAll()),
  ]);
  database.close();

  const decrypt = async (key: string, text: string): Promise<string> => {
    const { open, nonce, ciphertext, tag } = JSON.parse(text);
    if (ciphertext === undefined) return text;
    const additionalData = new TextEncoder().encode(key.split("/")[1] + JSON.stringify(open));
    const algorithm = { name: "AES-GCM", iv: toBytes(nonce), additionalData };
    return new TextDecoder().decode(await crypto.subtle.decrypt(algorithm, secret, toBytes(ciphertext, tag)));
  };
  return Promise.all((keys as string[]).map(async (key, index) => [key, await decrypt(key, texts[index])] as const));
}
