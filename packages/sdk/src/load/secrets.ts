// Files that only leave this computer if the user names them, and that no message advises sending. What a project
// sends depends on the patterns for names and for private keys, and so do its rules hashes.
import { existsSync, lstatSync, readdirSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { isFolder, isPattern } from "@quorate/core/internal/node";
import { readStart } from "./project/local-files.ts";

const SECRET_WORD =
  /\b(secrets?|credentials?|mnemonics?|keystore|passwords?|(priv(ate)?|api) ?keys?|service account)\b/;
const SECRET_FILE =
  / (env|jks|key|pem|p12|pfx)$| env json$|^id (rsa|dsa|ecdsa|ed25519)$|(^wallet|keypair|\bkeys?) (json|txt)$/;
/** Only without an extension or as text, since `passphrase.py` is code and `passphrases.csv` may be a survey. */
const PHRASE_FILE = /\b(pass ?phrases?|passwd|(seed|recovery) ?(phrases?|words))( txt| json)?$/;
/** PuTTY, KeePass, Java, security keys, and Geth's name for a keystore. */
const KEY_FILE = / (ppk|kdbx|p8|jceks)$|^id (ecdsa|ed25519) sk$|^utc \d{4} \d\d \d\dt.* [0-9a-f]{40}$/;
/** Files that hold nothing but a key: PEM, PuTTY, SSH2, age, and a setting with an account's key. */
const KEY_FORMAT = new RegExp(
  [
    /^\s*(-{4,5} ?BEGIN [A-Z2 ]*PRIVATE KEY|PuTTY-User-Key-File-\d+:)/,
    /^(#.*\n)*AGE-SECRET-KEY-1/,
    /(^|\n)(export )?\w*PRIVATE_KEY=(0x)?[0-9a-fA-F]{64}\s*(\n|$)/,
  ]
    .map(({ source }) => source)
    .join("|"),
);
/** JSON with all fields of one of these: a keystore or a sealed file, a saved job or a wallet, and a JSON Web Key. */
const KEY_FIELDS: readonly (readonly RegExp[])[] = [
  [/"kdf"\s*:/, /"cipher(text)?"\s*:/],
  [/"(\w*(private|secret)_?key|packageKey|encseed)"\s*:\s*"(0x)?[0-9a-f]{64,}"/i],
  [/"kty"\s*:/, /"[dk]"\s*:\s*"[\w-]{22,}"/],
];
const STATE_CONFIG = /^\s*\{\s*"version":\s*1,\s*("(network|account)":\s*"[^"]*",\s*)*"networks":\s*\{/;
const STATE_ENTRY =
  /^((config|trust|workers)\.json|keys|jobs|job-inputs|workflows|runs|sdk|sending|links|maps|markets|queries|subject|provider|domain|relay)$/;
const PRIVATE_KEY = /-----BEGIN [A-Z ]*PRIVATE KEY( BLOCK)?-----/;
/** A setting that is named like a secret and isn't a label, a long key or token, and a URL with a password. */
const ASSIGNED_SECRET = new RegExp(
  [
    /((password|secret|mnemonic|(private|api)_?key)\w*|(access|refresh)_?token)["']?\s*[:=]\s*["'](?!\2:? ?["'])[^"'\n]{6,}["']/,
    /_key["']?\s*[:=]\s*["'](0x)?[0-9a-f]{64}["']|_token["']?\s*[:=]\s*["'](?!0x)[\w.-]{24,}["']/,
    /\w:\/\/\w+:[^\s"'@/{$<]{3,}@\w/,
  ]
    .map(({ source }) => source)
    .join("|"),
  "i",
);
/** Keys and settings are small. */
const MAX_SEARCHED_BYTES = 65_536;

const addedFiles = new Set<string>();

/** @param path Relative to the project. */
export function isHidden(path: string): boolean {
  return path.split(/[\\/]/).some((name) => /^\.(?!\.?$)/.test(name));
}

/** Whether its name suggests a secret. Any other file may hold one too. */
function looksSecret(path: string): boolean {
  const toWords = (name: string): string => name.replaceAll(/(?<=[a-z])(?=[A-Z])|[._-]+/g, " ").toLowerCase();
  return path
    .split(/[\\/]/)
    .map(toWords)
    .some((words) => [SECRET_WORD, SECRET_FILE, PHRASE_FILE, KEY_FILE].some((pattern) => pattern.test(words)));
}

/** Whether a file is hidden, or named like a secret. */
export function mayBeSecret(path: string): boolean {
  return isHidden(path) || looksSecret(path);
}

/** Makes a file a secret under any name, for a front end that reads a passphrase from it. */
export function addSecretFile(path: string): void {
  if (existsSync(path)) addedFiles.add(toRealPath(path));
}

/** Whether a file or folder on disk is named like a secret, holds a key, or is part of Quorate's state. */
export function isSecretFile(name: string, path: string = name): boolean {
  if (looksSecret(name)) return true;

  try {
    const real = toRealPath(path);
    if (addedFiles.has(real) || isState(real)) return true;

    const found = statSync(real);
    return found.isFile() && holdsKey(readStart(real, MAX_SEARCHED_BYTES).toString(), found.size);
  } catch {
    // What can't be read isn't sent either.
    return false;
  }
}

/**
 * Splits the files that a folder or a pattern stands for into those that are sent, and those that may hold a secret.
 *
 * @param named - The folder or pattern. The names that the user typed don't count.
 */
export function splitSecrets(named: string, files: readonly string[]): { sent: string[]; secret: string[] } {
  let top = named;
  while (isPattern(top)) top = dirname(top);

  const isSecret = (path: string): boolean => {
    const isTop = relative(top, path) === "" || path === dirname(path);
    if (isTop) return isStateFolder(path) && relative(path, ".") !== "";

    const isLinkToSecret =
      existsSync(path) && lstatSync(path).isSymbolicLink() && mayBeSecret(basename(toRealPath(path)));
    return isLinkToSecret || isSecretFile(basename(path), path) || isInSecretFolder(dirname(path));
  };
  const folders = new Map<string, boolean>();
  const isInSecretFolder = (folder: string): boolean => folders.getOrInsertComputed(folder, isSecret);

  const { sent = [], secret = [] } = Object.groupBy(files, (file) => (isSecret(file) ? "secret" : "sent"));
  return { sent, secret };
}

/** The note for a file that {@link splitSecrets} leaves out. */
export function describeLeftOut(path: string): string {
  return `${path} isn't sent, because it may hold a secret. To send it, name the file itself.`;
}

function holdsKey(start: string, size: number): boolean {
  const isJson = /^\s*\{/.test(start);
  if (isJson && KEY_FIELDS.some((fields) => fields.every((field) => field.test(start)))) return true;
  return KEY_FORMAT.test(start) || (size <= MAX_SEARCHED_BYTES && PRIVATE_KEY.test(start));
}

/** A state folder can also be where someone works, so within it only Quorate's own entries count. */
function isState(real: string): boolean {
  if (isStateFolder(real)) return true;

  for (let path = real; path !== dirname(path); path = dirname(path))
    if (STATE_ENTRY.test(basename(path)) && isStateFolder(dirname(path))) return true;
  return false;
}

/** Goes by what the command line and the SDK write, because `--home` can name any folder. */
function isStateFolder(folder: string): boolean {
  if (!isFolder(folder)) return false;

  const has = (entry: string, test: (name: string) => boolean): boolean =>
    isFolder(join(folder, entry)) && readdirSync(join(folder, entry)).some(test);
  const config = join(folder, "config.json");
  try {
    return (
      (existsSync(config) && STATE_CONFIG.test(readStart(config, MAX_SEARCHED_BYTES).toString())) ||
      has("sdk", (name) => /^\d+-0x[0-9a-f]{40}/.test(name))
    );
  } catch {
    return false;
  }
}

function toRealPath(path: string): string {
  return realpathSync.native(path);
}

/** Whether a file that is sent may hold a secret. pnpm keeps all packages in a hidden folder. */
export function needsSecretWarning(name: string, content: Uint8Array): boolean {
  const isHiddenSetting = isHidden(name) && content.length > 0 && !name.includes("node_modules");
  return looksSecret(name) || isHiddenSetting || holdsSecret(content);
}

/** Whether a file's content has a private key, or sets something like a password. */
function holdsSecret(content: Uint8Array): boolean {
  const text = content.length <= MAX_SEARCHED_BYTES ? new TextDecoder().decode(content) : "";
  return holdsKey(text, content.length) || ASSIGNED_SECRET.test(text);
}
