import { installPolyfills } from "@quorate/core/internal";
import { type CheckReceiptOptions, checkReceipt } from "@quorate/receipt-check";
import type { CheckMessage } from "./check.ts";

/** The part of a worker's global scope that is used here. The DOM's types lack it. */
type Scope = {
  postMessage(message: CheckMessage): void;
  onmessage: ((event: MessageEvent<{ given: unknown; options: CheckReceiptOptions }>) => void) | null;
};
const scope = self as unknown as Scope;

installPolyfills();

scope.onmessage = ({ data: { given, options } }) => {
  checkReceipt(given, options).then(
    (checked) => scope.postMessage({ kind: "done", checked }),
    (error: unknown) => scope.postMessage({ kind: "failed", message: String(error) }),
  );
};
