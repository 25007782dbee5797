/** As in `node:url`, on Linux. */
export function fileURLToPath(url: string | URL): string {
  const { protocol, hostname, pathname } = new URL(url);
  if (protocol !== "file:") throw new TypeError("The URL must be of scheme file");
  if (hostname !== "" || /%2f/i.test(pathname)) throw new TypeError("A file URL can't have a host or an encoded /");
  return decodeURIComponent(pathname);
}

/** As in `node:url`, on Linux. */
export function pathToFileURL(path: string): URL {
  const escaped = path.replace(/[%?#\\\s[\]^|]/g, encodeURIComponent);
  return new URL(`file://${`/${escaped}`.replace(/\/+/g, "/")}`);
}
