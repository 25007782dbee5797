// The `<quorate-result>` element, for pages that show a result. It needs `@quorate/receipt-check`.

export { defineResultElement, type ResultElement } from "./element.ts";
