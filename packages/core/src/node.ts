export { fileSendingStore } from "./files/file-sending-store.ts";
