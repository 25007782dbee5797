// Imported lazily when a key is first needed. Importing `@quorate/service` itself would bundle its servers too.
export { createKeystore, fileSendingStore, loadKeystore } from "@quorate/service";
