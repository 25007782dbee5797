// Memory and time overruns are measured by `npm run bench -- abuse`.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { bundledSandbox } from "../../../scripts/lib/programs.ts";
import { startHost } from "./host.ts";
import { hostilePrograms } from "./programs.ts";

describe("a hostile program ends as expected and can't escape the sandbox", () => {
  for (const program of hostilePrograms) {
    test(program.name, async () => {
      await using host = await startHost(await bundledSandbox());
      const pkg = await program.make(host.outside);
      assert.equal(await host.findEscape(program, pkg, await host.run(pkg)), undefined);
    });
  }
});
