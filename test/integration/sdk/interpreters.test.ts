import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "@quorate/core/internal";
import { interpretedBy, runtimes } from "@quorate/runtimes/internal";
import { newestEngine } from "@quorate/sandbox/internal";
import { identifyProgram } from "@quorate/sdk/internal/certificates";
import { buildPackage } from "@quorate/testkit";
import { listShownShared } from "../../../packages/sdk/src/jobs/steps/results/show-package.ts";

test("a script isn't identified where Ruby would run a file of its own library in its place", () => {
  const ruby = runtimes.find(({ name }) => name === "ruby");
  assert.ok(ruby !== undefined);
  const kinds = ["usr/local/lib/ruby/gems/3.4.0/gems/abbrev-0.1.2/lib/abbrev.rb", "usr.rb", "my/usr/a.rb"].map(
    (file) => {
      const manifest = { ...buildPackage().manifest, engine: newestEngine("wasi-p1"), program: file };
      const files = new Map([[file, utf8("puts 1")]]);
      return identifyProgram(interpretedBy({ ...ruby, contents: new Map() }, { manifest, files })).kind;
    },
  );
  assert.deepEqual(kinds, ["unidentified", "custom", "custom"]);
});

for (const runtime of runtimes) {
  test(`a checker knows the interpreter ${runtime.name}, and only with its exact files and arguments`, () => {
    const file = `main${runtime.endings[0]}`;
    const manifest = { ...buildPackage().manifest, engine: newestEngine("wasi-p1"), program: file, args: ["-x"] };
    const pkg = interpretedBy({ ...runtime, contents: new Map() }, { manifest, files: new Map([[file, utf8("1")]]) });
    const program = identifyProgram(pkg);
    const advice = `Add this to packages/sdk/src/programs/identify/interpreters.ts: ${JSON.stringify(runtime.files)}`;
    assert.equal(program.kind, "custom", advice);
    assert.deepEqual([program.file, program.args, program.mayHaveHiddenFiles], [file, ["-x"], false]);
    const carried = listShownShared(pkg.manifest).map(([name]) => name);
    assert.deepEqual(
      carried,
      runtime.name === "lua" ? [runtime.program] : [],
      "only a small interpreter travels along",
    );

    const withOption = { ...pkg.manifest, args: ["-e", ...pkg.manifest.args] };
    assert.equal(identifyProgram({ ...pkg, manifest: withOption }).kind, "unidentified");
    for (const name of Object.keys(runtime.files)) {
      const other = { cid: "bafkreifzjut3te2nhyekklss27nh3k72ysco7y32koao5eei66wof36n5e", bytes: 11 };
      const replaced = { ...pkg.manifest, shared: { ...pkg.manifest.shared, [name]: other } };
      assert.match(identifyProgram({ ...pkg, manifest: replaced }).kind, /^(hidden|unidentified)$/, name);
    }
  });
}
