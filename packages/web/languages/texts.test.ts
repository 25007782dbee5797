import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, test } from "node:test";
import PO from "pofile";
import { findTexts, rewriteTexts } from "./texts.ts";

const inGerman = (source: string, translations: Readonly<Record<string, string>>): string =>
  rewriteTexts("page.tsx", source, ({ words }) => translations[words]);
const wordsOf = (source: string): readonly string[] => findTexts("page.tsx", source).map(({ words }) => words);

describe("texts are found where people read them", () => {
  test("between elements, in attributes and in scripts", () => {
    const source = `
      const stages = { sent: { title: "No reply", tone: "bad" } };
      export const Part = () => <Card title="Newest jobs" kind="primary"><p>Nothing
        yet.</p></Card>;`;
    assert.deepEqual(wordsOf(source), ["No reply", "Newest jobs", "Nothing yet."]);
  });

  test("and nowhere else: names, addresses, comparisons and what a wallet signs stay", () => {
    const source = `
      import { a } from "Some module";
      const size: "Very large" | "small" = "small";
      if (size === "Very large") document.querySelector("Main part");
      wallet.signMessage({ message: "These words make the key." });
      const at = <a className="soft small" href="#/jobs/all of them" />;`;
    assert.deepEqual(wordsOf(source), []);
    const payer = join(import.meta.dirname, "../app/connection/paying-account.ts");
    assert.deepEqual(findTexts(payer, readFileSync(payer, "utf8")), []);
  });
});

describe("a translation takes the place of its text", () => {
  test("with values and elements in its own order", () => {
    const source = "const a = <p>The price is <b title='At most'>about {cost}</b> <Icon /> today.</p>;";
    const german = inGerman(source, {
      "The price is <1>about {2}</1> <3/> today.": "Heute <3/> kostet es <1>etwa {2}</1>.",
      "At most": "Höchstens",
    });
    assert.equal(
      german,
      `const a = <p>{"Heute "}<Icon />{" kostet es "}<b title={\`Höchstens\`}>{"etwa "}{cost}</b>{"."}</p>;`,
    );
  });

  test("with its own forms of words that depend on something", () => {
    const source = `const a = \`In \${count(all.length, "job")} \${isOne ? "it is" : "they are"} late.\`;`;
    const german = inGerman(source, {
      "In {#1:job|jobs} {2:it is|they are} late.": "In {#1:Auftrag|Aufträgen} {2:ist er|sind sie} zu spät.",
    });
    assert.equal(
      german,
      `const a = \`In \${count(all.length, "Auftrag", "Aufträgen")} \${isOne ? "ist er" : "sind sie"} zu spät.\`;`,
    );
  });

  test("and what has none stays English", () => {
    const source = 'const a = <p>All of {name} <b title="Now">is done</b>.</p>;';
    assert.equal(inGerman(source, { "is done": "ist fertig" }), source);
  });

  test("but not with values that the text doesn't have", () => {
    assert.throws(() => inGerman('const a = "It is late.";', { "It is late.": "{1} ist spät." }), SyntaxError);
  });
});

for (const file of globSync("*.po", { cwd: import.meta.dirname })) {
  test(`with ${file}, all modules of the app stay modules`, () => {
    const { items } = PO.parse(readFileSync(join(import.meta.dirname, file), "utf8"));
    const translations = new Map(items.map(({ msgid, msgstr: [words] }) => [msgid, words || undefined]));
    for (const path of globSync("../app/**/*.{ts,tsx}", { cwd: import.meta.dirname })) {
      const source = readFileSync(join(import.meta.dirname, path), "utf8");
      assert.doesNotThrow(
        () =>
          findTexts(
            path,
            rewriteTexts(path, source, ({ words }) => translations.get(words)),
          ),
        path,
      );
    }
  });
}
