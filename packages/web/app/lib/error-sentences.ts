// The SDK's messages are English, and written for developers. These sentences are for the app's readers.
import { isQuorateError, RetryableError } from "@quorate/core";
import { count } from "./format.ts";

type Details = Readonly<Record<string, unknown>>;
type Sentence = { readonly codes: RegExp; readonly text: string | ((details: Details) => string) };

const sentences: readonly Sentence[] = [
  {
    codes:
      /^(RELAYS?_(UNREACHABLE|PUBLISH_FAILED|TIMEOUT|SLOW|BAD_RESPONSE)|PACKAGE_NOT_STORED|REQUEST_NOT_PUBLISHED)$/,
    text: "The relays, which carry messages to providers, didn't answer or refused. Check your connection, and try again.",
  },
  {
    codes: /^(RELAY_(BUSY|FULL)|RATE_LIMITED|(SENDER|SOURCE)_QUOTA_EXCEEDED|TOPIC_FULL|DOMAIN_BUSY)$/,
    text: "The server has too many requests right now. Wait a minute, and try again.",
  },
  {
    codes: /^(NODE_UNREACHABLE|NODES_SILENT|SOURCE_UNAVAILABLE|HttpRequestError|TimeoutError)$/,
    text: "The blockchain can't be reached. Check your connection, or choose another RPC endpoint in the settings.",
  },
  {
    codes: /^(SEARCH_INCOMPLETE|HISTORY_PRUNED)$/,
    text: "The RPC endpoint can't show events this old. Choose one that keeps all history in the settings.",
  },
  {
    codes: /^ORDER_PROGRAM_UNAVAILABLE$/,
    text: "The RPC endpoint no longer has this program. Choose one that keeps all history in the settings, or ask the author to publish it again.",
  },
  {
    codes: /^NODE_REFUSED$/,
    text: "The RPC endpoint refused a request. Try again, or choose another endpoint in the settings.",
  },
  {
    codes: /^(NODES_DISAGREE|SOURCES_DISAGREE|SOURCE_LIED|RESULT_DISPUTED)$/,
    text: "The answers from the blockchain contradict each other. Don't rely on them, and choose another RPC endpoint in the settings.",
  },
  {
    codes: /^DOMAIN_(UNREACHABLE|TIMEOUT|BAD_RESPONSE)$/,
    text: "The data provider isn't answering. Try again later.",
  },
  {
    codes: /^VERIFIER_UNKNOWN$/,
    text: "The data provider's keys are unknown or out of date. Reload the page, and ask again. If that doesn't help, tell whoever runs this site.",
  },
  {
    codes: /^(FUNDS_MISSING|TOKEN_BALANCE_TOO_LOW|INSUFFICIENT_FREE_BALANCE)$/,
    text: "Your account doesn't have enough tokens for this. Top it up, and try again.",
  },
  {
    codes: /^(INSUFFICIENT_GAS_FUNDS|GAS_SHORT)$/,
    text: "Your wallet can't pay the gas. Add some of the network's own coin, and try again.",
  },
  {
    codes: /^(TOO_FEW_OFFERS|SELECTION_INCOMPLETE)$/,
    text: ({ seats }) =>
      typeof seats === "number"
        ? `The job got offers from ${count(seats, "provider")} that you chose, which is too few. You haven't paid for it. The details say why.`
        : "The job got too few offers from providers that you chose. You haven't paid for it. The details say why.",
  },
  {
    codes: /^(OFFERS_REFUSED|OFFER_DOUBTFUL)$/,
    text: "An offer is no longer valid. Check the offers, and try again.",
  },
  { codes: /^(REQUEST|QUOTE|CONSENT|QUESTION_KEY)_EXPIRED$/, text: "The time for this has run out. Start it again." },
  { codes: /^JOB_CANCELED$/, text: "This job was canceled." },
  {
    codes: /^JOB_ALREADY_PAID$/,
    text: "This job is already paid for, so it can't be canceled. You get back what providers don't earn.",
  },
  {
    codes: /^JOB_PAYMENT_PENDING$/,
    text: "A payment for this job may be on its way, so it can't be canceled. Check your wallet's history.",
  },
  {
    codes: /^TRANSACTION_UNKNOWN$/,
    text: "It isn't known yet whether the transaction went through. Check your wallet's history before you try again.",
  },
  { codes: /^TRANSACTION_REPLACED$/, text: "The transaction was canceled or replaced in your wallet." },
  { codes: /^TRANSACTION_REVERTED$/, text: "The contract refused the transaction. It cost only gas." },
  { codes: /^WALLET_REFUSED$/, text: "Your wallet refused the request. Look for its message, and try again." },
  {
    codes: /^WALLET_NOT_DETERMINISTIC$/,
    text: "Your wallet signs differently each time, so no key can be made from its signature.",
  },
  {
    codes: /^PREVIEW_WRONG$/,
    text: ({ cause }) => {
      if (cause === "clock")
        return "The result depends on today's date, but providers' clocks always show January 1, 2000. Give the program the date as an argument.";
      if (cause === "encoding")
        return "A file isn't UTF-8 text, and the program garbles its letters. Save it as UTF-8, and add it again.";
      return "The preview shows that the result would be wrong. The details say why, and what to change.";
    },
  },
  { codes: /^RUN_LOCKED$/, text: "Another tab is working on this. Let it finish, or close it." },
  {
    codes: /^(RESULT_NOT_DELIVERED|RESULT_MISMATCH)$/,
    text: "The agreed result hasn't arrived from any provider yet. Look again, or ask them to send it again.",
  },
  { codes: /^(PACKAGE_NOT_ON_RELAYS|RESULT_EXPIRED)$/, text: "The relays no longer have this job's program and data." },
  { codes: /^PACKAGE_TOO_LARGE$/, text: "Your program and data are too large for one job. Send less." },
  {
    codes: /^(CLOCK_WRONG|MESSAGE_FROM_FUTURE)$/,
    text: "This computer's clock is wrong. Set it to the right time, and try again.",
  },
  {
    codes: /^LINK_NOT_FOUND$/,
    text: "None of this market's servers that answered has all of this link. It may have expired, been removed, or belong to another market. Anyone with its file can put it back.",
  },
  {
    codes: /^LINK_JOB_PAID$/,
    text: "Your account has just paid for this link's job somewhere else, so this one wasn't paid for. Open the link again to continue that job.",
  },
  {
    codes: /^LINK_KEYS_MISSING$/,
    text: "Your account has already paid for this link's job, but this browser doesn't have its keys. Finish it where you started it, or restore that backup here.",
  },
  {
    codes: /^LINK_NAME_USED$/,
    text: "Your account has already used this name, or one that looks like it. Choose another, for example with the date.",
  },
  { codes: /^BEACON_UNREACHABLE$/, text: "The source of random numbers can't be reached. Try again in a minute." },
  { codes: /^DATASET_NOT_PUBLISHED$/, text: "The data provider hasn't published its records yet. Try again later." },
  {
    codes: /^ENROLMENT_CODE_INVALID$/,
    text: "That code has a typing mistake. Compare it with the one that the data provider gave you.",
  },
  {
    codes: /^BATCH_OUTDATED$/,
    text: "This app has been updated, and would compute the remaining inputs differently. You keep the results that you paid for, and nothing more was paid. Make a new request for the rest.",
  },
];

/** Errors that the app throws itself, so their messages are already in the reader's language. */
const OWN_CODES =
  /^(REJECTED|BACKUP_(NEEDED|PASSPHRASE_WRONG|TOO_LARGE|UNREADABLE)|BATCH_PAID_ELSEWHERE|EXAMPLE_UNREADABLE|FAUCET_\w+|FORM_INCOMPLETE|HANDOVER_NOT_FOUND|INDEX_REFUSED|LINK_(FULL|INVALID|RULES_DIFFER)|PASSPHRASE_TOO_SHORT|RUNTIME_DAMAGED|SHARED_TEXT_INVALID|SITE_(CONFIG_MISSING|FRAME_REFUSED)|STORAGE_UNAVAILABLE|WALLET_MISSING|WORKER_FAILED|WRONG_CHAIN)$/;

/**
 * Says what went wrong in the reader's language.
 *
 * @returns Undefined if the error's own message does that best.
 */
export function findSentence(error: unknown, code: string, language: string): string | undefined {
  const known = sentences.find(({ codes }) => codes.test(code))?.text;
  if (typeof known === "function") return known((isQuorateError(error) && error.details) || {});
  if (known !== undefined) return known;

  const isReadable = OWN_CODES.test(code) || (language.startsWith("en") && isQuorateError(error));
  if (isReadable) return undefined;

  return error instanceof RetryableError
    ? "That didn't work this time. Try again in a moment."
    : "That didn't work. The details say why.";
}
