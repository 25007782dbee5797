import { FatalError } from "@quorate/core";
import { type CheckElementProps, element, makeCheckElement } from "./check-element.ts";
import {
  type CheckedReceipt,
  type CheckReceiptInput,
  type CheckReceiptOptions,
  checkReceipt,
  type JudgedReceipt,
} from "./check-receipt.ts";
import { describeSource } from "./receipt.ts";
import { judgeReceipt } from "./verdict.ts";

/** The custom element's tag name. */
const RECEIPT_ELEMENT = "quorate-receipt";

/** The event fired after a check. Its detail is a {@link CheckedReceipt}. */
export const RECEIPT_CHECKED_EVENT = "quorate-receipt-checked";

/** The event fired when a check can't run. Its detail is the error, such as `ACCEPTS_INVALID` for invalid options. */
export const RECEIPT_PROBLEM_EVENT = "quorate-receipt-problem";

declare global {
  interface HTMLElementTagNameMap {
    "quorate-receipt": ReceiptElement;
  }
  interface HTMLElementEventMap {
    "quorate-receipt-checked": CustomEvent<CheckedReceipt>;
    "quorate-receipt-problem": CustomEvent<unknown>;
  }
}

// biome-ignore lint/suspicious/noTsIgnore: an error only where there is no React
/** @ts-ignore Without React there are no tags to add to. */
declare module "react" {
  namespace JSX {
    interface IntrinsicElements {
      "quorate-receipt": CheckElementProps<
        ReceiptElement,
        "options" | "receipt" | "checker",
        "quorate-receipt-checked" | "quorate-receipt-problem"
      >;
    }
  }
}

/** The element's check function: {@link checkReceipt}, or one that runs it in a worker. */
export type ReceiptChecker = (given: unknown, options: CheckReceiptOptions) => Promise<JudgedReceipt>;

const marks = { passed: "✓", refused: "✗", unknown: "?", skipped: "–" } as const;
const markWords = { passed: "passed", refused: "refused", unknown: "not known", skipped: "not checked" } as const;

/** The class of `<quorate-receipt>`; see {@link defineReceiptElement}. */
export type ReceiptElement = HTMLElement & {
  /** What to accept, and which chain to read. Changing it reruns the check. */
  get options(): CheckReceiptOptions | undefined;
  set options(options: CheckReceiptInput | undefined);
  /** The receipt, as text or parsed JSON. Without one, the element asks for a file. Changing it reruns the check. */
  receipt: unknown;
  /** The check function. Default: {@link checkReceipt} on the main thread. */
  checker: ReceiptChecker;
  /** The last result. */
  readonly checked: CheckedReceipt | undefined;
  /** Checks again, for example after the chain did not answer. */
  check(): Promise<void>;
};

/**
 * Registers `<quorate-receipt>`, which takes a receipt or asks for one, checks it, and shows the result. It needs no
 * framework, and its styles are encapsulated.
 *
 * @param registry Default: the page's `customElements`.
 * @throws FatalError `ELEMENT_UNSUPPORTED` outside of a browser.
 */
export function defineReceiptElement(registry: CustomElementRegistry | undefined = globalThis.customElements): void {
  if (registry === undefined || typeof HTMLElement === "undefined") {
    throw new FatalError(
      "ELEMENT_UNSUPPORTED",
      "There are no custom elements here. Call defineReceiptElement in a browser. Elsewhere, use checkReceipt.",
    );
  }
  if (registry.get(RECEIPT_ELEMENT) === undefined) {
    const parts = { name: "receipt", thing: "receipt", check: checkReceipt, show };
    registry.define(RECEIPT_ELEMENT, makeCheckElement(parts));
  }
}

/** Renders a check's result. */
function show(checked: JudgedReceipt): readonly Node[] {
  const { facts } = checked;
  const judged = judgeReceipt(facts, checked.statement);
  const verdict = element("div", { className: `verdict ${judged.isYes ? "yes" : judged.verdict}` });
  if (judged.isYes && "keyRisk" in facts && facts.keyRisk !== undefined) verdict.classList.add("forgeable");
  verdict.setAttribute("role", judged.verdict === "refused" ? "alert" : "status");
  verdict.append(element("h2", { textContent: judged.sentence }));
  if (judged.answerSentence !== undefined) {
    verdict.append(element("p", { textContent: judged.answerSentence }));
    if (checked.receipt !== undefined)
      verdict.append(
        element("p", { className: "soft", textContent: describeSource(judged.verdict, checked.receipt.provider) }),
      );
    if (!checked.askerPresent)
      verdict.append(element("p", { className: "soft", textContent: "Whoever shows it may have copied it." }));
  }
  const steps = element("ul");
  for (const { state, title, words, code } of checked.steps) {
    const item = element("li");
    const mark = element("span", { textContent: marks[state] });
    mark.setAttribute("role", "img");
    mark.setAttribute("aria-label", markWords[state]);
    const text = element("div");
    text.append(element("h3", { textContent: title }), element("p", { className: "soft", textContent: words }));
    if (code !== undefined) text.append(element("code", { textContent: code }));
    item.append(mark, text);
    steps.append(item);
  }
  if (checked.signals.length === 0) return [verdict, steps];

  const details = element("details");
  const list = element("dl");
  for (const { title, meaning, value } of checked.signals) {
    const definition = element("dd");
    definition.append(
      element("p", { className: "soft", textContent: meaning }),
      element("code", { textContent: value.toString() }),
    );
    list.append(element("dt", { textContent: title }), definition);
  }
  details.append(element("summary", { textContent: "The public numbers of the proof" }), list);
  return [verdict, steps, details];
}
