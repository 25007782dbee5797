import { FatalError } from "@quorate/core";

/** What `#connect` is outside Node.js, so that bundlers find no Node modules. */
export function connect(): never {
  throw new FatalError(
    "CONNECT_UNAVAILABLE",
    "connect keeps keys in files, so it needs Node.js. In a browser, use createJobClient.",
    { docsPath: "integrate/sdk-steps.md#browsers" },
  );
}
