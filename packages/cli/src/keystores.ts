// What is loaded when a key is first needed. Loading `@quorate/service` itself then would bring its servers too.
export { createKeystore, fileSendingStore, loadKeystore } from "@quorate/service";
