import type { Address, Hex } from "viem";

/** Addresses of pages: in the fragment, so that any static host serves all of them and sees none. */
export const routes = {
  market: "#/",
  jobs: "#/jobs",
  job: (jobId: Hex): string => `#/jobs/${jobId}`,
  request: "#/request",
  /** The form for somebody's own data: the example makes way. */
  ownData: "#/request?own=yes",
  /** The form with a ready program, and with its example if asked for. */
  program: (name: string, isExample = false): string => `#/request?program=${name}${isExample ? "&example=yes" : ""}`,
  /** One program that runs for many inputs. */
  tasks: (id: string): string => `#/tasks/${id}`,
  providers: "#/providers",
  provider: (provider: Address): string => `#/providers/${provider}`,
  ask: "#/ask",
  /** The form, filled in with the income question about the demo person. Empty on a market without one. */
  askDemo: "#/ask?demo=yes",
  /** The subject's card travels in the address. */
  askAbout: (card: string): string => `#/ask/${card}`,
  questions: "#/questions",
  question: (queryId: Hex): string => `#/questions/${queryId}`,
  /** The request for consent travels in the address. */
  consent: (request: string): string => `#/consent/${request}`,
  consentEmpty: "#/consent",
  records: "#/records",
  check: "#/check",
  receipt: (receipt: string): string => `#/check/${receipt}`,
  /** The certificate travels in the address. */
  certificate: (certificate: string): string => `#/certificate/${certificate}`,
  /** Contents of the help, a page of it, or a heading on that page. */
  help: (page?: string, heading?: string): string =>
    ["#/help", page, heading].filter((part) => part !== undefined).join("/"),
  account: "#/account",
  trust: "#/trust",
  settings: "#/settings",
} as const;
