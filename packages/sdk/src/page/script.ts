// For pages without a bundler: `scripts/pack.ts` makes one file of it, `quorate-result.js`.
import { checkCertificate } from "../certificates/check-certificate.ts";
import { defineResultElement } from "./element.ts";

defineResultElement();
Object.assign(globalThis, { quorateResult: { checkCertificate } });
