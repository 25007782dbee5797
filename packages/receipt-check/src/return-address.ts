import { FatalError } from "@quorate/core";

/** In characters. */
export const MAX_ADDRESS_LENGTH = 2_000;

/**
 * Checks an address that a person is sent back to. It is a page and nothing else: https, or http on this machine,
 * without a password or a fragment. Where the asker calls itself by a domain, as `harbor.example`, the address belongs
 * to that domain.
 *
 * @param address From anywhere.
 * @param askerName What the asker calls itself, if it does.
 * @returns The address in its usual spelling: a name in foreign letters shows as `xn--…`.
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

/** Whether a page is of the host, or below the domain, that a name is. */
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
