import assert from "node:assert/strict";
import { it } from "node:test";
import { decodePackage, encodePackage, type Package, utf8 } from "@quorate/core/internal";
import { findProgram } from "@quorate/programs";
import { interpretedBy, loadRuntime } from "@quorate/runtimes";
import { engines } from "@quorate/sandbox/internal";
import { filesToTasks, packageTasks, rowsToTasks } from "@quorate/sdk/internal/tasks";
import { buildParts } from "./build-parts.ts";
import { type DraftFiles, emptyDraft, type RequestDraft } from "./draft.ts";
import { restoreForm } from "./form-of-package.ts";

const data = [{ name: "sales.csv", bytes: utf8("region,amount\nNorth,5\n") }];

function buildPackage(draft: Partial<RequestDraft>, files: DraftFiles): Package {
  const built = buildParts({ ...emptyDraft, ...draft }, files, engines);
  assert.ok(built.problems === undefined);
  return built;
}

/** As relays give it back: shared files are only named. */
const sent = (pkg: Package): Package => decodePackage(encodePackage(pkg));

it("restores a ready program's form from an older job, without the draw's seed", async () => {
  const draw = findProgram("draw@1.0");
  assert.ok(draw !== undefined);
  const program = { name: "draw.js", bytes: utf8(await draw.source()) };
  const list = [{ name: "list.csv", bytes: utf8("name\nAda\nBen\n") }];
  const args = "seats=1\nseed=ab\nfrom=block 5";
  const form = restoreForm(sent(buildPackage({ args }, { program, data: list })), "May draw");
  assert.ok(form !== undefined);
  const { source, example, label } = form.draft;
  assert.deepEqual([source, example, form.draft.args, label], ["ready", "draw@1.0", "seats=1", "May draw"]);
  assert.deepEqual(form.files, { program, data: list });
});

it("restores a custom script without its interpreter, and builds the same package", async () => {
  const files = { program: { name: "main.py", bytes: utf8("print(1)") }, data };
  const before = buildPackage({ args: "a\nb", stdin: "sales.csv" }, files);
  const form = restoreForm(sent(interpretedBy(await loadRuntime("python"), before)));
  assert.ok(form !== undefined);
  assert.equal(form.draft.source, "editor");
  assert.deepEqual(buildPackage(form.draft, form.files), before);
});

it("a job of many inputs comes back with its program and shared data, and waits for new inputs", () => {
  const program = { name: "main.js", bytes: utf8("export default () => 1") };
  const parts = buildPackage({}, { program, data });
  const inputs = ["a.txt", "b.txt"].map((name) => ({ name, bytes: utf8(name) }));
  for (const [each, { tasks }] of [
    ["files", filesToTasks(inputs)],
    ["lines", rowsToTasks([{ rate: "1" }, { rate: "2" }], ["sales.csv", "{rate}"])],
  ] as const) {
    const form = restoreForm(sent(packageTasks(parts, tasks)));
    assert.deepEqual([form?.draft.each, form?.files], [each, { program, data }]);
  }
});
