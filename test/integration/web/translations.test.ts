// A library's texts are only translated if the build marks every module between the app and them.
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import PO from "pofile";
import { root } from "../../../scripts/lib/workspace.ts";

const WEB = join(root, "packages", "web");

test("the built app has German texts from every library file that the catalog covers", () => {
  const built = globSync(join(WEB, "site/assets/*.js"))
    .map((file) => readFileSync(file, "utf8"))
    .join();
  const { items } = PO.parse(readFileSync(join(WEB, "languages/de.po"), "utf8"));

  // A text that several files share says nothing about one of them.
  const own = items.filter(({ references }) => references.length === 1 && references[0]?.startsWith("../../"));
  const isBuilt = ({ msgid, msgstr: [german = ""] }: (typeof items)[number]): boolean =>
    german !== msgid && german.split(/\{[^}]*\}/).every((part) => built.includes(part));

  const byFile = [...Map.groupBy(own, ({ references }) => references[0])];
  assert.ok(byFile.length > 10);
  assert.deepEqual(
    byFile.filter(([, texts]) => !texts.some(isBuilt)).map(([file]) => file),
    [],
  );
});
