import { classifyBroadcastError } from "@quorate/chain/internal";

/**
 * What a wallet's error says about a request to sign or send. With any verdict but `unknown`, nothing was sent.
 *
 * - `declined`: the user said no.
 * - `unsupported`: the wallet can't do it this way, and another way may work.
 * - `rejected`: the wallet won't do it.
 */
export type WalletVerdict = "declined" | "unsupported" | "rejected" | "no-gas" | "unknown";

/**
 * The codes of EIP-1193 (4xxx), WalletConnect (3xxx, 50xx, 51xx), EIP-5792 (57xx), EIP-1474 and ethers. The others can
 * follow a broadcast, such as 4900 (disconnected), 5720 (duplicate batch), 8000 (expired) and -32603 (internal).
 */
const CODES: readonly (readonly [WalletVerdict, readonly unknown[]])[] = [
  ["declined", [4001, 5000, 5001, 5002, 5003, 5750, "ACTION_REJECTED"]],
  ["unsupported", [4200, 3001, 5101, 5700, 5710, 5740, 5760, -32_601, -32_602, -32_004]],
  ["rejected", [4100, 4901, 4902, 3005, 5100, 5103, 5104, -32_700, -32_600, -32_003, -32_006]],
];

/** For wallets that send no code or a general one, such as Safe, Clef, Frame and Ledger. */
const WORDINGS: readonly (readonly [WalletVerdict, RegExp])[] = [
  ["declined", /\buser (rejected|denied|declined|refused|cancell?ed|disapproved)/i],
  ["declined", /(rejected|denied|declined|cancell?ed) by (the )?user|^(request denied|transaction was rejected)\.?$/i],
  // WalletConnect's and Safe's clients check a request before the wallet sees it.
  ["unsupported", /^missing or invalid\. request\(\)|^"\w+" not implemented/i],
  ["rejected", /^(please call connect\(\)|safe is not on chain|invalid from address|permission denied)/i],
  // ERC-4337: the account or its paymaster failed validation.
  ["no-gas", /\bAA21\b/],
  ["rejected", /\bAA3\d\b/],
];

/** viem's errors for a reply that didn't come from the wallet, or didn't come at all. */
const TRANSPORT_ERRORS: readonly unknown[] = ["HttpRequestError", "WebSocketRequestError", "TimeoutError"];

type Link = Readonly<Partial<Record<"name" | "code" | "message" | "details" | "cause", unknown>>>;

/** Classifies what a wallet, or viem on its behalf, has thrown. */
export function classifyWalletError(error: unknown): WalletVerdict {
  const chain: Link[] = [];
  for (let link = error; typeof link === "object" && link !== null && chain.length < 10; link = (link as Link).cause)
    chain.push(link);
  if (chain.some(({ name }) => TRANSPORT_ERRORS.includes(name))) return "unknown";

  // viem's own messages quote the request, so only the wallet's words count.
  const origin = chain.at(-1);
  const words = String(origin?.details ?? origin?.message ?? "");
  const broadcast = classifyBroadcastError({ message: words });
  // The wallet passes on its endpoint's response, perhaps to a repeated broadcast.
  if (broadcast === "known" || broadcast === "nonce-too-low") return "unknown";

  const [coded] = CODES.find(([, codes]) => chain.some(({ code }) => codes.includes(code))) ?? [];
  const [worded] = WORDINGS.find(([, wording]) => wording.test(words)) ?? [];
  if (coded === "declined" || worded === "declined") return "declined";
  if (broadcast === "insufficient-funds") return "no-gas";
  const isInvalid = broadcast !== "unknown" || origin?.name === "ChainMismatchError";
  return worded ?? coded ?? (isInvalid ? "rejected" : "unknown");
}

/** Whether an error, or one of its causes, says that the user declined a prompt of their wallet. */
export function isDeclinedByUser(error: unknown): boolean {
  return classifyWalletError(error) === "declined";
}
