// A package only allows some characters in its names. Any other path travels encoded, and the launcher restores it.

/** The name of standard input's file, before its extension. The program doesn't find it among its files. */
export const STDIN_NAME = "quorate-stdin";

const PREFIX = "quorate-encoded/";
/** It stays, because the rules hash tells data from code by it. */
const EXTENSION = /\.[A-Za-z0-9]{1,10}$/;
/** A name's parts have at most 100 characters. */
const PARTS = /.{1,88}/g;

/** It's the same for any path, so that a rules hash fits each period's file. */
export function toStdinName(path: string): string {
  return STDIN_NAME + (EXTENSION.exec(path)?.[0] ?? "");
}

/** Returns a safe name for any relative path. It's too long for a package beyond about 170 bytes. */
export function encodeName(path: string): string {
  const extension = EXTENSION.exec(path)?.[0] ?? "";
  const stem = new TextEncoder().encode(path.slice(0, path.length - extension.length));
  const base64 = btoa(String.fromCharCode(...stem));
  const base64url = base64.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
  return `${PREFIX}_${(base64url.match(PARTS) ?? []).join("/_")}${extension}`;
}

/** Returns the path that a package's file has in a project. */
export function decodeName(name: string): string {
  if (!name.startsWith(`${PREFIX}_`)) return name;

  const extension = EXTENSION.exec(name)?.[0] ?? "";
  const base64url = name.slice(PREFIX.length + 1, name.length - extension.length).replaceAll("/_", "");
  const letters = atob(base64url.replaceAll("-", "+").replaceAll("_", "/"));
  return new TextDecoder().decode(Uint8Array.from(letters, (letter) => letter.charCodeAt(0))) + extension;
}
