import assert from "node:assert/strict";
import { test } from "node:test";
import { stripComments } from "./strip-comments.ts";

test("tells comments and literals from code", () => {
  for (const [language, source, expected] of [
    ["js", 'a("//", /[/"]*/) // it\'s\nb /* " */ / c / d', "a(L, L)  \nb   / c / d"],
    ["js", `\`// \${f({ a: \`/*\` }) /* c */} '\` + b`, "Lf({ a: L })  L + b"],
    ["py", '"""\n# a\n""" + "#" # b', "L + L  "],
    ["rb", '=begin\na\n=end\n"#" # b', " \nL  "],
    ["lua", '--[=[\n]]\n]=]"--" -- b', " L  "],
    ["sql", "'\\' /* a */ \"--\" -- b", "L   L  "],
  ] as const)
    assert.equal(
      stripComments(source, language, () => "L"),
      expected,
    );
});

test("reads a string of many megabytes", () => {
  assert.equal(
    stripComments(`a = "${'data\\"'.repeat(3e6)}\\\\";`, "js", () => "L"),
    "a = L;",
  );
});
