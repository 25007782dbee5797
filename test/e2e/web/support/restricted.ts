import type { BrowserContext } from "@playwright/test";

/** Makes a profile deny all storage, and lack the APIs that came after iOS 16 or Chrome 111, in its pages and workers. */
export async function restrictBrowser(context: BrowserContext): Promise<void> {
  await context.addInitScript(denyStorage);
  await context.addInitScript(removeNewerApis);

  // A rewritten script has no address, so Chromium treats its worker as a public site that calls the local chain.
  await context.grantPermissions(["local-network-access"]);
  await context.route(/\.worker-[^/]+\.js$/, async (route) => {
    const response = await route.fetch();
    await route.fulfill({ contentType: "text/javascript", body: `(${removeNewerApis})();${await response.text()}` });
  });
}

function denyStorage(): void {
  const deny = (): never => {
    throw new DOMException("The operation is insecure.", "SecurityError");
  };

  for (const name of ["indexedDB", "localStorage", "sessionStorage", "BroadcastChannel"])
    Object.defineProperty(globalThis, name, { get: deny });
  for (const name of ["locks", "storage"]) Reflect.deleteProperty(Navigator.prototype, name);
}

function removeNewerApis(): void {
  const newer: readonly (readonly [object, string])[] = [
    [URL, "canParse parse"],
    [URLSearchParams.prototype, "size"],
    [AbortSignal, "any"],
    [Array, "fromAsync"],
    [Object, "groupBy"],
    [Map, "groupBy"],
    [Promise, "withResolvers try"],
    [RegExp, "escape"],
    [Response, "json"],
    [Response.prototype, "bytes"],
    [Blob.prototype, "bytes"],
    [ArrayBuffer.prototype, "transfer"],
    [Uint8Array, "fromBase64 fromHex"],
    [Uint8Array.prototype, "toBase64 toHex"],
    [Set.prototype, "union intersection difference isSubsetOf isSupersetOf isDisjointFrom"],
    [Object.getPrototypeOf(Object.getPrototypeOf([].values())), "map filter find some every take flatMap toArray"],
    [globalThis, "requestIdleCallback"],
  ];
  for (const [owner, names] of newer) for (const name of names.split(" ")) Reflect.deleteProperty(owner, name);
}
