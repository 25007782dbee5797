import { FatalError, nameOf, readProgramResult, Verdict } from "@quorate/core/internal";
import { type CheckElementProps, element, makeCheckElement } from "@quorate/receipt-check/internal/check-element";
import { type CheckCertificateOptions, type CheckedCertificate, checkCertificate } from "../check-certificate.ts";
import type { Certificate } from "../parse/certificate.ts";

/** The custom element's tag name. */
const RESULT_ELEMENT = "quorate-result";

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
  /** The trusted market, any other requirements, and the RPC endpoints. Changing them reruns the check. */
  options: CheckCertificateOptions | undefined;
  /**
   * The certificate, as text or parsed. The `src` attribute loads one. Without one, the element shows a file picker.
   */
  certificate: string | Certificate | undefined;
  /** The last result. */
  readonly checked: CheckedCertificate | undefined;
  /** Reruns the check, for example after the chain didn't respond. */
  check(): Promise<void>;
};

/**
 * Registers the `<quorate-result>` element, which checks a certificate and shows the result, who computed it, and when.
 *
 * @param registry Default: the page's `customElements`.
 * @throws FatalError `ELEMENT_UNSUPPORTED` outside a browser.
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

/** Longer results aren't shown inline. */
const MAX_INLINE_LENGTH = 10_000;

/** The verdict first, then the result, then who and how. */
function show(checked: CheckedCertificate): readonly Node[] {
  const { verdict, sentence, caveats, explanation, facts, title, settlement, certificate } = checked;
  const acceptedTone = caveats.length === 0 ? "yes" : "untrusted";
  const otherTone = checked.isIncomparable ? "unknown" : verdict;
  const tone = verdict === "accepted" ? acceptedTone : otherTone;
  const box = element("div", { className: `verdict ${tone}` });
  box.setAttribute("role", tone === "refused" ? "alert" : "status");
  box.append(element("h2", { textContent: sentence }));

  // The result isn't confirmed, so don't repeat any of the certificate's claims.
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
  return [box, ...titles, renderResult(certificate.result), details];
}

function renderResult(result: Uint8Array): HTMLElement {
  const { output, files } = readProgramResult(result);
  const text = [new TextDecoder().decode(output), ...files.keys()].join("\n").trimStart();
  const isShown = text.length <= MAX_INLINE_LENGTH && !text.includes("\ufffd");
  return element(isShown ? "pre" : "p", { textContent: isShown ? text : `The result has ${result.length} bytes.` });
}
