import type { SendingStore } from "@quorate/sdk/internal";
import { readSetting, writeSetting } from "./settings.ts";

/** A sending store that all tabs share, so that no nonce or balance is used twice. */
export const sendingStore: SendingStore = {
  alone: async (account, task, signal) =>
    await navigator.locks.request(`quorate/send/${account}`, signal === undefined ? {} : { signal }, task),
  read: (account) => readSetting<string>(`sending/${account}`),
  write: (account, text) => writeSetting(`sending/${account}`, text),
};
