import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { it } from "node:test";
import { FatalError, RetryableError } from "@quorate/core";
import { findSentence } from "./error-sentences.ts";

const describeIn = (language: string, error: FatalError | RetryableError) => findSentence(error, error.code, language);

it("builds a sentence from an error's code and details", () => {
  const error = new RetryableError("TOO_FEW_OFFERS", "Found 2 of 3", { details: { jobId: "0x01", seats: 2 } });
  assert.match(describeIn("en", error) ?? "", /^The job got offers from 2 providers/);
});

it("shows an unlisted SDK message only to those who read English", () => {
  const error = new FatalError("TOKEN_TAKES_FEES", "The token takes fees.");
  assert.equal(describeIn("en-GB", error), undefined);
  assert.match(describeIn("de", error) ?? "", /^That didn't work/);
});

it("keeps the message of each error that the app throws itself", () => {
  const sources = globSync(join(import.meta.dirname, "../**/*.{ts,tsx}")).filter((file) => !file.includes(".test."));
  const codes = sources.flatMap((file) =>
    [...readFileSync(file, "utf8").matchAll(/new (?:Fatal|Retryable)Error\(\s*"(\w+)"/g)].map(([, code = ""]) => code),
  );
  // A form shows the first at its field, and the second has a sentence.
  const thrown = codes.filter((code) => code !== "STATEMENT_INVALID" && code !== "TRANSACTION_REVERTED");

  assert.ok(thrown.length > 10);
  assert.deepEqual(
    thrown.filter((code) => describeIn("de", new FatalError(code, "")) !== undefined),
    [],
  );
});
