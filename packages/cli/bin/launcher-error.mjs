/** The command can't be started. Printed like other CLI errors, with a code and a remedy. */
export class LauncherError extends Error {
  /**
   * @param {string} code
   * @param {string} message
   */
  constructor(code, message) {
    super(message);
    this.code = code;
  }
}
