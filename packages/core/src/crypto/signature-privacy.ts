// Decides whether a secret may be derived from a signer's signature. Wallets treat signatures as public: they copy them
// to WalletConnect's relay, to a Safe's service, or to a custodian's log. So an unknown signer is never private.
import { FatalError } from "../errors.ts";

/** Registered, so that it also works between two copies of this package. */
const MARK: unique symbol = Symbol.for("quorate.privateSignatures");

/** What viem's accounts and wallet clients say about themselves. */
type SignerShape = {
  readonly [MARK]?: boolean;
  readonly type?: string;
  readonly source?: string;
  readonly account?: SignerShape;
  readonly transport?: { readonly url?: string };
};

/**
 * Declares that nobody else sees this signer's signatures, so that keys may be derived from them. Use it for a browser
 * extension or a hardware wallet, and never for WalletConnect, a Safe or a signing service.
 *
 * @returns The same signer.
 */
export function markSignaturesPrivate<Signer extends object>(signer: Signer): Signer {
  // Accounts from key files are frozen.
  return hasPrivateSignatures(signer) ? signer : Object.assign(signer, { [MARK]: true });
}

/**
 * Whether keys may be derived from the signatures of a viem account or wallet client. They may if its key is in this
 * process, if it signs at a loopback URL, or after {@link markSignaturesPrivate}.
 */
export function hasPrivateSignatures(signer: object | undefined): boolean {
  const { [MARK]: isMarked, type, source, account, transport }: SignerShape = signer ?? {};
  if (isMarked === true) return true;

  // viem also calls an account "local" if it wraps a remote signer.
  if (type === "local") return source === "privateKey" || source === "hd";
  if (account?.type === "local") return hasPrivateSignatures(account);
  return account?.type === "json-rpc" && isLoopbackUrl(transport?.url ?? "");
}

/**
 * Call this before asking for a signature from which a secret follows.
 *
 * @param remedy What to use instead, as a sentence.
 * @throws FatalError `SIGNATURE_NOT_PRIVATE`
 */
export function requirePrivateSignatures(signer: object | undefined, remedy = "Use a random key."): void {
  if (hasPrivateSignatures(signer)) return;
  throw new FatalError(
    "SIGNATURE_NOT_PRIVATE",
    `Others may see this wallet's signatures, so a key made from one wouldn't be secret. Nothing was signed. ${remedy}`,
    { docsPath: "protocol/keys.md#secrets-from-signatures" },
  );
}

/**
 * Like {@link requirePrivateSignatures}, for a caller that asks for such a secret by name and may know its signer. It
 * only refuses a signer that shows signs of being remote, and warns of any other unknown one.
 *
 * @throws FatalError `SIGNATURE_NOT_PRIVATE`
 */
export function rejectExposedSignatures(signer: object | undefined, remedy: string): void {
  if (hasPrivateSignatures(signer)) return;
  if (seemsRemote(signer ?? {})) requirePrivateSignatures(signer, remedy);

  console.warn(`quorate: Anyone who sees this wallet's signatures gets the key that is made from one. ${remedy}`);
}

function seemsRemote({ type, account, transport }: SignerShape): boolean {
  const accountType = account?.type ?? type;
  const signsAtUrl = accountType === "json-rpc" && transport?.url !== undefined;

  // A transport hides its provider, but WalletConnect's client registers itself globally.
  const usesWalletConnect = Object.keys(globalThis).some((name) => name.startsWith("_walletConnectCore_"));
  return accountType === "smart" || signsAtUrl || usesWalletConnect;
}

/** Whether a URL names this machine. */
export function isLoopbackUrl(url: string): boolean {
  try {
    return /^(localhost|127(\.\d+){3}|\[::1\])$/.test(new URL(url).hostname);
  } catch {
    return false;
  }
}
