// Runs the checks that need the TypeScript program in one process, since loading it takes longer than checking it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { checkDocs } from "./check-docs.ts";
import { checkErrors } from "./check-errors.ts";
import { checkExports } from "./check-exports.ts";
import { checkReferences } from "./docs/references.ts";

// The first check loads everything that the others need.
test("every error code has a cause and a remedy", () => assert.deepEqual(checkErrors(false), []));
test("public exports are documented, and match the snapshot", () => assert.deepEqual(checkExports(false), []));
test("the generated references are current", async () => assert.deepEqual(await checkReferences(false), []));
test("documentation is complete", () => assert.deepEqual(checkDocs(), []));
