import type { Hex } from "viem";

type Records = {
  get(key: Hex): Promise<string | undefined>;
  put(key: Hex, text: string): Promise<void>;
  delete(key: Hex): Promise<void>;
  ids(): Promise<readonly Hex[]>;
};

/** Holds decryption keys and identity documents. A value is durable once `put` resolves. */
export type CheckStore = Records & {
  /** The checks whose result `finishChecks` has yet to report. */
  unreportedIds(): Promise<readonly Hex[]>;
  /** The caller holds the check's lock. */
  markReported(key: Hex): Promise<void>;
};

/** Keeps reported checks apart, so that looking for work doesn't read every check there ever was. */
export function toCheckStore(current: Records, reported: Records): CheckStore {
  return {
    get: async (key) => (await current.get(key)) ?? reported.get(key),
    put: (key, text) => current.put(key, text),
    ids: async () => [...new Set([...(await current.ids()), ...(await reported.ids())])],
    unreportedIds: () => current.ids(),
    async delete(key) {
      await reported.delete(key);
      await current.delete(key);
    },
    async markReported(key) {
      const text = await current.get(key);
      if (text === undefined) return;
      await reported.put(key, text);
      await current.delete(key);
    },
  };
}
