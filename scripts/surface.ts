// The checks that look at the packages as TypeScript sees them, in one process: to load the packages takes longer than
// to look.
import assert from "node:assert/strict";
import { test } from "node:test";
import { checkDocs } from "./check-docs.ts";
import { checkErrors } from "./check-errors.ts";
import { checkExports } from "./check-exports.ts";
import { checkReferences } from "./docs/references.ts";

// The first loads all that the others look at.
test("every error code has a cause and a remedy", () => assert.deepEqual(checkErrors(false), []));
test("exported names are those on record", () => assert.deepEqual(checkExports(false), []));
test("the generated references are current", async () => assert.deepEqual(await checkReferences(false), []));
test("documentation is whole", () => assert.deepEqual(checkDocs(), []));
