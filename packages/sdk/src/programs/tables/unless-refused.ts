import { isQuorateError } from "@quorate/core";

/** Undefined if the table reader refuses. */
export async function unlessRefused<T>(read: () => Promise<T>): Promise<T | undefined> {
  try {
    return await read();
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    return undefined;
  }
}
