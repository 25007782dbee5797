import { createReadStream } from "node:fs";
import { pipeline } from "node:stream";
import {
  canAnswer,
  type DecimalMark,
  isSameColumn,
  MAX_ROW_LENGTH,
  type OpenText,
  openText,
  type RawRow,
  TableProblem,
} from "@quorate/tables/internal";
import type { Token } from "stream-json/core/parser.js";
import { parser } from "stream-json/parser.js";
import { streamValues } from "stream-json/streamers/stream-values.js";
import { withParser } from "stream-json/utils/with-parser.js";
import { type Row, SourceNumber, toRow } from "./row.ts";
import type { ImportSource, TableWatcher } from "./source.ts";
import { assertUnambiguous, type FormatHints, normalizeNames, scanTable } from "./table.ts";

type JsonSource = Extract<ImportSource, { format: "json" }> & { readonly habits?: FormatHints };

type Step = ReturnType<typeof streamValues>;

const OPTIONS = { numberAsString: true, packKeys: true, jsonStreaming: true } as const;
/** Objects sampled to detect number and date formats. A later object that contradicts them is rejected. */
const FIRST_OBJECTS = 1_000;
/** What a parser stage returns when it has no output. */
const NOTHING = Symbol.for("object-stream.none");

/**
 * Reads objects from a possibly nested array, or from JSON Lines.
 *
 * @param watcher Receives the data outside the array.
 * @throws TableProblem, whose message contains no row data.
 */
export async function* readJson(source: JsonSource, watcher: TableWatcher): AsyncGenerator<Row, void> {
  const text = await openJson(source);
  assertUnambiguous(text.doubts);
  const { notation } = await scanJson(source, text);
  const remarks: string[] = [];
  for await (const row of readObjects(source, text, remarks)) yield { ...row, notation };
  watcher.onAsides?.(remarks, []);
}

/** Opens a JSON file's text. */
export async function openJson({ path, encoding, habits }: JsonSource): Promise<OpenText> {
  const bytes = (): ReturnType<typeof createReadStream> => createReadStream(path);
  const text = await openText(bytes, encoding);
  const saved = habits?.encoding;
  return saved !== undefined && text.doubts.some((doubt) => canAnswer(doubt, saved))
    ? await openText(bytes, saved)
    : text;
}

/**
 * Detects number and date formats from the first objects.
 *
 * @param decimal The decimal separator, if specified.
 */
export async function scanJson(
  source: JsonSource,
  text: OpenText,
  decimal?: DecimalMark,
): ReturnType<typeof scanTable> {
  const { columns: names = [], dates } = source.habits ?? {};
  const first: RawRow[] = [];
  for await (const { line, values, numbers } of readObjects(source, text)) {
    const typed = names.map((name) => numbers?.has(name) === true);
    if (
      first.push({ line, cells: names.map((name) => values.get(name)?.slice(0, 200) ?? ""), typed }) === FIRST_OBJECTS
    )
      break;
  }
  return await scanTable({ names, rows: () => [first] }, { decimal, dates });
}

async function* readObjects(
  { list: specifiedList, habits = {} }: JsonSource,
  text: OpenText,
  remarks: string[] = [],
): AsyncGenerator<Row, void> {
  const spell = createKeyNormalizer(habits.columns);
  let line = 0;
  try {
    const list = specifiedList ?? (await findList(text, habits.columns?.[0]));
    const objects = pipeline(
      text.pieces(),
      withParser.asStream(assembleObjects(list, specifiedList === undefined, remarks), OPTIONS),
      () => {},
    );
    for await (const { value } of objects as unknown as AsyncIterable<{ value: unknown }>) {
      line += 1;
      if (typeof value !== "object" || value === null || Array.isArray(value) || value instanceof SourceNumber)
        throw new TableProblem(`number ${line} is no object`);
      yield toRow(line, spell(value as Record<string, unknown>));
    }
  } catch (error) {
    // The parser's own message would echo the input.
    if (!/^Parser /.test((error as Error).message)) throw error;
    throw new TableProblem("it isn't valid JSON: it may be cut off, or have a comment, a comma at an end or NaN");
  }
  if (specifiedList !== undefined && line === 0)
    throw new TableProblem(`it has no list "${specifiedList}" with people in it`);
}

/** Tracks the parser's position in the JSON structure. */
class JsonPosition {
  /** The keys leading to the outermost array, or to the current position. */
  readonly #keys: string[] = [];
  /** The outermost array's path, such as `d.results`, while the parser is inside it. */
  list: string | undefined;
  #depth = 0;

  get path(): string {
    return this.#keys.join(".");
  }

  /** Whether the parser is outside all arrays and objects. */
  get isOutside(): boolean {
    return this.#depth === 0 && this.#keys.length === 0;
  }

  see(token: Token): void {
    const { name } = token;
    if (this.#depth > 0) {
      if (name === "startObject" || name === "startArray") this.#depth += 1;
      else if (name === "endObject" || name === "endArray") this.#depth -= 1;
      this.list = this.#depth === 0 ? undefined : (this.list ?? this.path);
    } else if (name === "startArray") this.#depth = 1;
    else if (name === "startObject") this.#keys.push("");
    else if (name === "endObject") this.#keys.pop();
    else if (name === "keyValue") this.#keys[this.#keys.length - 1] = token.value;
  }
}

const getLength = (token: Token): number =>
  token.name.endsWith("Chunk") ? String((token as { value: unknown }).value).length : 1;

/** Finds the path of the array of people. It's empty for a top-level array, and undefined for JSON Lines. */
async function findList(text: OpenText, subject: string | undefined): Promise<string | undefined> {
  const place = new JsonPosition();
  let list: string | undefined;
  let length = 0;
  for await (const token of pipeline(text.pieces(), parser.asStream(OPTIONS), () => {}) as AsyncIterable<Token>) {
    if (length === 0 && token.name === "startArray") return "";
    if (length > 0 && place.isOutside) return undefined;
    place.see(token);
    if (place.list === undefined && subject !== undefined && isSameColumn(place.path, subject)) return undefined;
    if (token.name === "startObject") list ??= place.list;
    length += getLength(token);
    if (length > MAX_ROW_LENGTH) break;
  }
  if (length === 0) throw new TableProblem("it's empty");
  return list;
}

/**
 * Assembles objects from tokens. The library's assembler loses the distinction between numbers and strings, and has no
 * size limit.
 */
function assembleObjects(list: string | undefined, mustBeOnlyList: boolean, remarks: string[]): () => Step {
  return (() => {
    const take = streamValues(OPTIONS) as (token: Token) => unknown;
    const place = new JsonPosition();
    let length = 0;
    return (token: Token) => {
      const isAnother = place.isOutside && token.name === "startObject" && list === "";
      place.see(token);
      if (list !== undefined && place.list !== list) {
        if (isAnother || (mustBeOnlyList && token.name === "startObject" && place.list !== undefined))
          throw new TableProblem(
            "it has several lists of objects; say which has the people with --list and its path, such as " +
              "data.employees",
          );
        if (token.name === "stringValue" && place.list === undefined && remarks.length < FIRST_OBJECTS)
          remarks.push(`${place.path}: ${token.value.slice(0, 200)}`);
        return NOTHING;
      }
      length += getLength(token);
      if (length > MAX_ROW_LENGTH) throw new TableProblem(`an object has more than ${MAX_ROW_LENGTH} characters`);
      const row = take(
        token.name === "numberValue" ? ({ ...token, value: new SourceNumber(token.value) } as never) : token,
      );
      if (typeof row === "object") length = 0;
      return row;
    };
  }) as () => Step;
}

/** Matches an object's keys to the mapping's spelling: `Income` becomes `income` if that's unambiguous. */
function createKeyNormalizer(
  wanted: readonly string[] = [],
): (cells: Record<string, unknown>) => Record<string, unknown> {
  let before: readonly string[] = [];
  let names = before;
  return (cells) => {
    const keys = Object.keys(cells);
    // Most objects have the same keys as the previous one.
    if (keys.length !== before.length || keys.some((key, n) => key !== before[n]))
      [before, names] = [keys, normalizeNames(wanted, keys)];
    return Object.fromEntries(keys.map((key, n) => [names[n], cells[key]]));
  };
}
