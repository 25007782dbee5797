import type { Address, Hex } from "viem";

/** Page URLs. They're fragments, so any static host can serve them, and the host never sees them. */
export const routes = {
  market: "#/",
  jobs: "#/jobs",
  job: (jobId: Hex): string => `#/jobs/${jobId}`,
  request: "#/request",
  /** The job form, without the example. */
  ownData: "#/request?own=yes",
  /** The job form with a ready program, and optionally its example data. */
  program: (name: string, isExample = false): string => `#/request?program=${name}${isExample ? "&example=yes" : ""}`,
  /** A batch: one program with many inputs. */
  tasks: (id: string): string => `#/tasks/${id}`,
  order: (orderId: Hex): string => `#/orders/${orderId}`,
  search: (text: string): string => `#/search?${new URLSearchParams({ q: text })}`,
  providers: "#/providers",
  provider: (provider: Address): string => `#/providers/${provider}`,
  ask: "#/ask",
  /** The form, filled in with the income question about the demo person. Empty on a market without one. */
  askDemo: "#/ask?demo=yes",
  /** The URL carries the subject's card. */
  askAbout: (card: string): string => `#/ask/${card}`,
  questions: "#/questions",
  /** Takes the ID of a query or a check. */
  question: (id: string): string => `#/questions/${id}`,
  /** The URL carries the consent request. */
  consent: (request: string): string => `#/consent/${request}`,
  consentEmpty: "#/consent",
  /** The URL carries a check's secret. */
  answer: (secret: string): string => `#/answer/${secret}`,
  records: "#/records",
  check: "#/check",
  receipt: (receipt: string): string => `#/check/${receipt}`,
  /** The URL carries the certificate. */
  certificate: (certificate: string): string => `#/certificate/${certificate}`,
  /** An announcement's link, which later shows the result. */
  link: (part: string): string => `#/link/${part}`,
  /** The job form with a link's rules. */
  runLink: (part: string): string => `#/request?link=${part}`,
  /** The help's contents, one of its pages, or a heading on that page. */
  help: (page?: string, heading?: string): string =>
    ["#/help", page, heading].filter((part) => part !== undefined).join("/"),
  account: "#/account",
  /** The account page, with the form that saves a backup or restores one. */
  keys: (action: "backup" | "restore"): string => `#/account?keys=${action}`,
  trust: "#/trust",
  settings: "#/settings",
} as const;
