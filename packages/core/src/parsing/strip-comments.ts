const { raw } = String;

/** Up to an unescaped delimiter. A repeated group would overflow the stack on megabytes of embedded data. */
const TEXT = raw`[^]*?(?<!\\)(?:\\\\)*`;
const QUOTED = raw`(?<quote>["'])${TEXT}(?:\k<quote>|(?<!\\\r)\n)`;
const BLOCK_COMMENT = raw`/\*[^]*?\*/`;
/** A slash divides if it follows a value. */
const REGEX = raw`/(?<=(?:^|[(,=:[!&|?{;>]|\breturn)\s*/)(?:[^/\\[\n]|\\.|\[(?:[^\]\\\n]|\\.)*\])+/`;
const TEMPLATE_TEXT = new RegExp(raw`${TEXT}(?:\x60|\$\{)`, "y");

/** By file extension. */
const SYNTAX = {
  js: { comment: `//.*|${BLOCK_COMMENT}`, other: `${QUOTED}|${REGEX}|[\`{}]` },
  py: { comment: "#.*", other: `"""[^]*?"""|'''[^]*?'''|${QUOTED}` },
  rb: { comment: "#.*|^=begin[^]*?^=end", other: QUOTED },
  lua: { comment: raw`--\[(?<level>=*)\[[^]*?\]\k<level>\]|--.*`, other: raw`${QUOTED}|\[\[[^]*?\]\]` },
  sql: { comment: `--.*|${BLOCK_COMMENT}`, other: `"[^"]*"|'[^']*'` },
} as const;

/**
 * Replaces a script's comments with spaces. It scans tokens and doesn't parse, so no security check may rely on it.
 *
 * @param mapLiteral Replaces each string, regular expression and piece of a template, with its delimiters.
 */
export function stripComments(
  source: string,
  language: "js" | "py" | "rb" | "lua" | "sql",
  mapLiteral: (literal: string) => string = (literal) => literal,
): string {
  const { comment, other } = SYNTAX[language];
  const tokens = new RegExp(`(${comment})|${other}`, "gm");
  const braces: ("block" | "template")[] = [];
  let code = "";
  let end = 0;

  for (let match = tokens.exec(source); match !== null; match = tokens.exec(source)) {
    let [token] = match;
    if (token === "{") braces.push("block");
    const closed = token === "}" ? braces.pop() : undefined;

    if (token === "`" || closed === "template") {
      TEMPLATE_TEXT.lastIndex = tokens.lastIndex;
      token += TEMPLATE_TEXT.exec(source)?.[0] ?? "";
      if (token.endsWith("${")) braces.push("template");
    }
    if (token === "{" || token === "}") continue;

    code += source.slice(end, match.index) + (match[1] === undefined ? mapLiteral(token) : " ");
    end = match.index + token.length;
    tokens.lastIndex = end;
  }
  return code + source.slice(end);
}
