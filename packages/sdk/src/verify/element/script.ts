// For pages without a bundler. `scripts/pack.ts` bundles this into `quorate-result.js`.
import { checkCertificate } from "../check-certificate.ts";
import { defineResultElement } from "./element.ts";

defineResultElement();
Object.assign(globalThis, { quorateResult: { checkCertificate } });
