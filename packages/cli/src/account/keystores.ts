// Imported lazily when a key is first needed. Importing `@quorate/service` itself would bundle its servers too.
export { createKeystore, loadKeystore } from "@quorate/service/internal";
export { isServicePassphrase, loadServiceKey } from "./service-key.ts";
