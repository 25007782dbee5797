// For pages without a bundler. `scripts/pack.ts` builds it into `quorate-receipt.js`.
import * as quorateReceipt from "./index.ts";

quorateReceipt.defineReceiptElement();
Object.assign(globalThis, { quorateReceipt });
