import type { SendingStore } from "@quorate/sdk/internal";
import { store } from "./db.ts";

/** A sending store that all tabs share, so that no nonce or balance is used twice. */
export const sendingStore: SendingStore = {
  alone: async (account, task, signal) =>
    await navigator.locks.request(`quorate/send/${account}`, signal === undefined ? {} : { signal }, task),
  read: (account) => store.get(`sending/${account}`),
  write: (account, text) => store.put(`sending/${account}`, text),
};
