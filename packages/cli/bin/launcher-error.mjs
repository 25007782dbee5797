/** The command can't be started. Printed like other CLI errors, with a code and a remedy. */
export class LauncherError extends Error {
  /**
   * @param {string} code
   * @param {string} message
   * @param {ErrorOptions} [options]
   */
  constructor(code, message, options) {
    super(message, options);
    this.code = code;
  }
}
