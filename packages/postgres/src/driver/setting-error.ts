/** The code of an error in a connection's options or in the files that they name. */
export const BAD_SETTING = "BAD_SETTING";

export function settingError(message: string): Error {
  return Object.assign(new Error(message), { code: BAD_SETTING });
}
