// Files that only leave this computer if the user names them, and that no message advises sending. What a project
// sends depends on these patterns, and so do its rules hashes.

const SECRET_WORD = /(^|[._-])(secrets?|credentials?|mnemonics?|keystore|passwords?|(private|api)[_-]?keys?)([._-]|$)/i;
const SECRET_FILE = /\.(env|jks|key|pem|p12|pfx)$|^id_(rsa|dsa|ecdsa|ed25519)$|^(wallet|keypair|keys?)\.(json|txt)$/i;

/** @param path Relative to the project. */
export function isHidden(path: string): boolean {
  return path.split(/[\\/]/).some((name) => /^\.(?!\.?$)/.test(name));
}

/** Whether its name suggests a secret. Any other file may hold one too. */
export function looksSecret(path: string): boolean {
  return path.split(/[\\/]/).some((name) => SECRET_WORD.test(name) || SECRET_FILE.test(name));
}

/** Whether a file is hidden, or named like a secret. */
export function mayBeSecret(path: string): boolean {
  return isHidden(path) || looksSecret(path);
}
