// Files that only leave this computer if the user names them, and that no message advises sending. What a project
// sends depends on the patterns for names and for private keys, and so do its rules hashes.
import { readFileSync, statSync } from "node:fs";

const SECRET_WORD =
  /\b(secrets?|credentials?|mnemonics?|keystore|passwords?|(priv(ate)?|api) ?keys?|service account)\b/;
const SECRET_FILE =
  / (env|jks|key|pem|p12|pfx)$| env json$|^id (rsa|dsa|ecdsa|ed25519)$|(^wallet|keypair|\bkeys?) (json|txt)$/;
const PRIVATE_KEY = /-----BEGIN [A-Z ]*PRIVATE KEY( BLOCK)?-----/;
const ASSIGNED_SECRET =
  /((password|secret|mnemonic|(private|api)_?key)\w*|(access|refresh)_?token)["']?\s*[:=]\s*["'][^"'\n]{6,}["']/i;
/** Keys and settings are small. */
const MAX_SEARCHED_BYTES = 65_536;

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
    .some((words) => SECRET_WORD.test(words) || SECRET_FILE.test(words));
}

/** Whether a file is hidden, or named like a secret. */
export function mayBeSecret(path: string): boolean {
  return isHidden(path) || looksSecret(path);
}

/** Whether a file on disk is named like a secret, or has a private key. */
export function isSecretFile(name: string, path: string = name): boolean {
  if (looksSecret(name)) return true;

  try {
    const found = statSync(path);
    return found.isFile() && found.size <= MAX_SEARCHED_BYTES && PRIVATE_KEY.test(readFileSync(path, "latin1"));
  } catch {
    // What can't be read isn't sent either.
    return false;
  }
}

/** Whether a file that is sent may hold a secret. pnpm keeps all packages in a hidden folder. */
export function needsSecretWarning(name: string, content: Uint8Array): boolean {
  const isHiddenSetting = isHidden(name) && content.length > 0 && !name.includes("node_modules");
  return looksSecret(name) || isHiddenSetting || holdsSecret(content);
}

/** Whether a file's content has a private key, or sets something like a password. */
function holdsSecret(content: Uint8Array): boolean {
  const text = content.length <= MAX_SEARCHED_BYTES ? new TextDecoder().decode(content) : "";
  return PRIVATE_KEY.test(text) || ASSIGNED_SECRET.test(text);
}
