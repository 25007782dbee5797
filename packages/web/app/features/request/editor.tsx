import { autocompletion, completeFromList } from "@codemirror/autocomplete";
import { javascript, javascriptLanguage } from "@codemirror/lang-javascript";
import { python, pythonLanguage } from "@codemirror/lang-python";
import { HighlightStyle, indentUnit, syntaxHighlighting } from "@codemirror/language";
import { tags } from "@lezer/highlight";
import { basicSetup, EditorView } from "codemirror";
import { type ReactNode, useEffect, useRef } from "react";
import { getHints } from "./editor-hints.ts";

/** Colors come from the tokens, so that both themes hold their contrast. */
const look = EditorView.theme({
  "&": {
    border: "1px solid var(--line-strong)",
    borderRadius: "var(--radius-small)",
    backgroundColor: "var(--surface)",
    color: "var(--ink)",
    fontSize: "var(--text-small)",
    overflow: "hidden",
  },
  "&.cm-focused": { outline: "2px solid var(--focus)", outlineOffset: "1px" },
  ".cm-scroller": { fontFamily: "var(--mono)", maxHeight: "max(16rem, 100dvh - 32rem)" },
  ".cm-content": { caretColor: "var(--ink)" },
  ".cm-cursor": { borderLeftColor: "var(--ink)" },
  ".cm-gutters": { backgroundColor: "var(--sunken)", color: "var(--ink-soft)", border: "0" },
  ".cm-activeLine, .cm-activeLineGutter": { backgroundColor: "transparent" },
  "&.cm-focused > .cm-scroller > .cm-selectionLayer .cm-selectionBackground, .cm-selectionBackground": {
    backgroundColor: "var(--accent-wash)",
  },
  ".cm-selectionMatch": { backgroundColor: "var(--info-wash)" },
  "&.cm-focused .cm-matchingBracket": { backgroundColor: "var(--accent-wash)", color: "var(--ink)" },
  ".cm-panels, .cm-tooltip": {
    backgroundColor: "var(--surface)",
    color: "var(--ink)",
    borderColor: "var(--line)",
  },
  ".cm-tooltip-autocomplete > ul > li[aria-selected]": {
    backgroundColor: "var(--accent)",
    color: "var(--accent-ink)",
  },
});

const colours = syntaxHighlighting(
  HighlightStyle.define([
    { tag: [tags.keyword, tags.modifier, tags.operatorKeyword, tags.controlKeyword], color: "var(--accent)" },
    { tag: [tags.string, tags.special(tags.string), tags.regexp], color: "var(--good)" },
    { tag: [tags.number, tags.bool, tags.null, tags.atom], color: "var(--warn)" },
    { tag: [tags.comment, tags.lineComment, tags.blockComment], color: "var(--ink-soft)", fontStyle: "italic" },
    { tag: [tags.function(tags.variableName), tags.function(tags.propertyName)], color: "var(--info)" },
    { tag: tags.invalid, color: "var(--bad)" },
  ]),
);

/** Syntax support and completions for a language. Unknown languages are plain text with completions. */
const modes: Readonly<Record<string, () => typeof basicSetup>> = {
  python: () => [python(), indentUnit.of("    "), pythonLanguage.data.of({ autocomplete: completions("python") })],
  javascript: () => [javascript(), javascriptLanguage.data.of({ autocomplete: completions("javascript") })],
};

function completions(language: string): ReturnType<typeof completeFromList> {
  return completeFromList(
    getHints(language).map(({ code, about }) => ({ label: code, type: "function", detail: about })),
  );
}

/** The code editor. Tab moves the focus out of it, as it does everywhere else. */
export default function Editor({
  language,
  label,
  text,
  onChange,
}: {
  readonly language: string;
  readonly label: string;
  /** The initial text. The editor owns it from then on. */
  readonly text: string;
  readonly onChange: (text: string) => void;
}): ReactNode {
  const place = useRef<HTMLDivElement>(null);
  const report = useRef(onChange);
  report.current = onChange;
  const first = useRef(text);
  useEffect(() => {
    const parent = place.current;
    if (parent === null) return;
    const view = new EditorView({
      parent,
      doc: first.current,
      extensions: [
        basicSetup,
        modes[language]?.() ?? autocompletion({ override: [completions(language)] }),
        look,
        colours,
        EditorView.lineWrapping,
        EditorView.contentAttributes.of({ "aria-label": label }),
        EditorView.updateListener.of((update) => {
          if (update.docChanged) report.current(update.state.doc.toString());
        }),
      ],
    });
    return () => view.destroy();
  }, [label, language]);
  return <div ref={place} />;
}
