/** The `<quorate-result>` element, for pages that show a result. Requires `@quorate/receipt-check`. */
export { defineResultElement, RESULT_ELEMENT, type ResultElement } from "./element.ts";
