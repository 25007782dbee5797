import { FatalError } from "@quorate/core";

/** In characters. */
export const MAX_ADDRESS_LENGTH = 2_000;

/**
 * Validates an untrusted return address. It must be HTTPS, or HTTP on localhost, without credentials or a fragment. If
 * the asker's name is a domain, such as `harbor.example`, the address must belong to that domain.
 *
 * @returns The normalized URL. An internationalized name appears as `xn--…`.
 * @throws FatalError `RETURN_ADDRESS_INVALID`.
 */
export function checkReturnAddress(address: string, askerName?: string | undefined): string {
  const refuse = (why: string): never => {
    throw new FatalError("RETURN_ADDRESS_INVALID", `This return address can't be used: ${why}.`);
  };
  const url = URL.canParse(address) && address.length <= MAX_ADDRESS_LENGTH ? new URL(address) : refuse("it isn't one");
  if (url.protocol !== "https:" && !(url.protocol === "http:" && isLoopback(url)))
    refuse("it doesn't begin with https://");
  if (url.username !== "" || url.password !== "") refuse("it has a user name in it, which hides where it leads");
  if (url.href.includes("#")) refuse("it has a fragment, which is where the answer goes");
  const name = askerName?.trim() ?? "";
  if (DOMAIN.test(name) && !belongsTo(url, name)) {
    refuse(`the asker calls itself ${name}, and it leads to ${url.hostname}`);
  }
  return url.href;
}

const DOMAIN = /^[^\s/\\@:?#]+\.\p{L}[^\s/\\@:?#.]*$/u;

/** Whether a URL's host equals a name, or is a subdomain of it. */
export function belongsTo({ host, hostname }: URL, name: string): boolean {
  if (name === host || name === hostname) return true;
  if (!DOMAIN.test(name) || !URL.canParse(`https://${name}`)) return false;
  const domain = new URL(`https://${name}`).hostname;
  return hostname === domain || hostname.endsWith(`.${domain}`);
}

/** Whether an address is on this machine. */
export function isLoopback({ hostname }: URL): boolean {
  return /^(?:(?:.+\.)?localhost|127\.\d+\.\d+\.\d+|\[::1\])$/.test(hostname);
}
