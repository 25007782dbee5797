/** The command can't be started. Shown like the command line's own errors: a code, and what to do. */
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
