import { FatalError, nameOf, readProgramResult, Verdict } from "@quorate/core";
import { type CheckElementProps, element, makeCheckElement } from "@quorate/receipt-check/check-element";
import type { Certificate } from "../certificates/certificate.ts";
import {
  type CheckCertificateOptions,
  type CheckedCertificate,
  checkCertificate,
} from "../certificates/check-certificate.ts";

/** Name of the element. */
export const RESULT_ELEMENT = "quorate-result";

declare global {
  interface HTMLElementTagNameMap {
    "quorate-result": ResultElement;
  }
  interface HTMLElementEventMap {
    "quorate-result-checked": CustomEvent<CheckedCertificate>;
    "quorate-result-problem": CustomEvent<unknown>;
  }
}

// biome-ignore lint/suspicious/noTsIgnore: an error only where there is no React
/** @ts-ignore Without React there are no tags to add to. */
declare module "react" {
  namespace JSX {
    interface IntrinsicElements {
      "quorate-result": CheckElementProps<
        ResultElement,
        "options" | "certificate",
        "quorate-result-checked" | "quorate-result-problem"
      >;
    }
  }
}

/** The class of `<quorate-result>`; see {@link defineResultElement}. */
export type ResultElement = HTMLElement & {
  /** The market that is trusted, what else is required, and where the chain is read. Setting other values checks anew. */
  options: CheckCertificateOptions | undefined;
  /** The certificate, as text or parsed; the attribute `src` loads one. Without any the element asks for a file. */
  certificate: string | Certificate | undefined;
  /** The last result. */
  readonly checked: CheckedCertificate | undefined;
  /** Checks again, for example after the chain did not answer. */
  check(): Promise<void>;
};

/**
 * Registers the element `<quorate-result>`, which checks a certificate and shows the result with who computed it and when.
 *
 * @param registry Where; the page's own unless given.
 * @throws FatalError `ELEMENT_UNSUPPORTED` outside of a browser.
 */
export function defineResultElement(registry: CustomElementRegistry | undefined = globalThis.customElements): void {
  if (registry === undefined || typeof HTMLElement === "undefined") {
    throw new FatalError(
      "ELEMENT_UNSUPPORTED",
      "There are no custom elements here. Call defineResultElement in a browser. Elsewhere, use checkCertificate.",
    );
  }
  if (registry.get(RESULT_ELEMENT) !== undefined) return;
  const check = (given: unknown, options: CheckCertificateOptions): Promise<CheckedCertificate> =>
    checkCertificate(given as string | Certificate, options);
  registry.define(RESULT_ELEMENT, makeCheckElement({ name: "result", thing: "certificate", check, show }));
}

/** Longer results are for a file, characters. */
const MOST_SHOWN = 10_000;

/** The verdict first, then the result, then who and how. */
function show(checked: CheckedCertificate): readonly Node[] {
  const { verdict, sentence, caveats, explanation, facts, title, settlement, certificate } = checked;
  const tone = verdict !== "accepted" ? verdict : caveats.length === 0 ? "yes" : "untrusted";
  const box = element("div", { className: `verdict ${tone}` });
  box.setAttribute("role", verdict === "refused" ? "alert" : "status");
  box.append(element("h2", { textContent: sentence }));
  // Nobody has said that this is the result, so nothing that the certificate claims is repeated.
  if (verdict !== "accepted" || certificate === undefined) return [box];
  box.append(...explanation.map((words) => element("p", { className: "soft", textContent: words })));
  const details = element("details");
  details.append(
    element("summary", { textContent: "What ran, and who computed it" }),
    ...facts.map(({ label, text }) => element("p", { textContent: `${label}: ${text}` })),
    ...(settlement?.providers ?? []).map(({ provider, verdict: own }) =>
      element("p", { className: "soft", textContent: `${provider}: ${nameOf(Verdict, own)}` }),
    ),
  );
  const titles = title === undefined ? [] : [element("p", { textContent: `${title.label}: “${title.text}”` })];
  return [box, ...titles, resultOf(certificate.result), details];
}

function resultOf(result: Uint8Array): HTMLElement {
  const { output, files } = readProgramResult(result);
  const text = [new TextDecoder().decode(output), ...files.keys()].join("\n").trimStart();
  const isShown = text.length <= MOST_SHOWN && !text.includes("\ufffd");
  return element(isShown ? "pre" : "p", { textContent: isShown ? text : `The result has ${result.length} bytes.` });
}
