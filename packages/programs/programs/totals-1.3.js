// Totals 1.3: adds up one column for each value of another.
//
// Groups are compared by the rule for names below. They stand in the order of the table. An empty amount adds nothing.
//
// The amounts may be durations: all like 7:30, or all like 1:30:15. Their totals have seconds only if one of them has.
//
// Different currencies or tokens have no grand total. The groups count as such if their column is called "currency" in
// place of "group", or if they're well-known codes and symbols.

export default function totals() {
  acceptSettings(["decimal", "total-line"]);
  const { table, isByCurrency } = openGroups();
  const amounts = createAmountReader(table);
  const groups = addUp(table, amounts.read);
  const lines = groups.reduce((sum, group) => sum + group.lines, 0);
  if (table.places[1] < 0) return readable({ lines, groups: groups.map(({ group, lines }) => ({ group, lines })) });

  const hasMixedUnits = groups.length > 1 && (isByCurrency || areCurrencies(groups.map(({ group }) => group)));
  const summary = hasMixedUnits
    ? { note: "The groups are different currencies or tokens, so there is no grand total." }
    : { total: amounts.write(groups.reduce((sum, { total }) => sum + total, 0n)) };
  const totals = groups.map((group) => ({ ...group, total: amounts.write(group.total) }));
  return readable({ lines, ...summary, groups: totals });
}

function openGroups() {
  const source = openSource(dataFile());
  const isByCurrency = !source.keys.includes("group") && source.keys.includes("currency");
  return { table: openTable([isByCurrency ? "currency" : "group"], ["amount"], source), isByCurrency };
}

function addUp(table, readAmount) {
  const totalLines = createTotalCheck(table);
  const nameOf = nameRegistry();
  const groups = [];
  const byText = new Map();

  function findGroup(text, line) {
    const name = nameOf(text, table.at(line));
    if (name === text) groups.push({ group: name, lines: 0, total: 0n });
    const group = byText.get(name) ?? groups.at(-1);
    byText.set(text, group);
    return group;
  }

  forEachRow(table, (cells, line, all) => {
    const amount = readAmount(cells, line);
    totalLines.see(all, line, amount);

    const group = byText.get(cells[0]) ?? findGroup(cells[0], line);
    group.lines += 1;
    group.total += amount;
  });

  totalLines.end(readAmount);
  return groups;
}

// Amounts are whole numbers: seconds, or a unit so small that 1 has 18 decimal places. Nothing is computed with floating point.
function createAmountReader(table) {
  const readDecimal = createDecimalReader(table, 1, true);
  let first;
  let hasNumbers = false;
  let hasSeconds = false;

  function read(cells, line) {
    // After a plain number, a duration is refused like any other text, which saves a search in each cell.
    if (!hasNumbers && cells[1].includes(":")) return readDuration(cells[1], line);

    const number = readDecimal(cells[1], line);
    if (number === undefined) return 0n;

    const { whole, fraction, isNegative } = number;
    if (fraction.length > 18) fail(`${table.at(line)}: a number can have up to 18 decimal places. Round it.`);
    const value = BigInt(whole + fraction) * SCALES[fraction.length];
    if (!hasNumbers && value !== 0n) {
      requireAlike("number", cells[1], line);
      hasNumbers = true;
    }
    return isNegative ? -value : value;
  }

  function readDuration(cell, line) {
    const [, sign, hours, minutes, seconds] = DURATION.exec(visible(cell)) ?? [];
    if (hours === undefined) fail(`${table.at(line)}: "${cell}" isn't a duration. Write it like 7:30 or 1:30:15.`);

    const value = BigInt(hours * 3600 + minutes * 60 + Number(seconds ?? 0));
    requireAlike(seconds === undefined ? "short" : "long", cell, line);
    hasSeconds ||= seconds > 0;
    return sign === "" || sign === "+" ? value : -value;
  }

  // Beside 7:30, 8 could be hours or minutes. Beside 1:30:15, so could the 7 of 7:30.
  function requireAlike(notation, cell, line) {
    first ??= { notation, cell, line };
    if (notation === first.notation) return;

    const problem =
      notation === "number"
        ? "the amounts mix durations and plain numbers. Write all of them alike"
        : "only one of them has seconds, so the other could be hours or minutes. Write all of them like 7:30:00 or 0:07:30";
    fail(`${table.at(line)} has "${cell}", and line ${first.line} has "${first.cell}": ${problem}.`);
  }

  return { read, write: (value) => (hasNumbers || first === undefined ? written(value) : clocked(value, hasSeconds)) };
}

const DURATION = /^([-−+]?) ?(\d{1,9}):([0-5]\d)(?::([0-5]\d))?$/;

function clocked(seconds, hasSeconds) {
  if (seconds < 0n) return `-${clocked(-seconds, hasSeconds)}`;
  const parts = hasSeconds ? [(seconds / 60n) % 60n, seconds % 60n] : [(seconds / 60n) % 60n];
  return [seconds / 3600n, ...parts.map((part) => String(part).padStart(2, "0"))].join(":");
}

// By the number of decimal places.
const SCALES = Array.from({ length: 19 }, (_, places) => 10n ** BigInt(18 - places));

// With as many decimal places as it needs.
function written(value) {
  if (value < 0n) return `-${written(-value)}`;
  const digits = String(value).padStart(19, "0");
  const decimals = digits.slice(-18).replace(/0+$/, "");
  return digits.slice(0, -18) + (decimals === "" ? "" : `.${decimals}`);
}

// Codes that are also common words or names, such as ALL, TOP and RON, are left out.
const KNOWN_CURRENCY =
  /^(?:[a-z]{0,3}\p{Sc}|usd|eur|gbp|jpy|cny|chf|cad|aud|nzd|hkd|sgd|sek|nok|dkk|pln|czk|huf|inr|krw|brl|mxn|zar|aed|ils|thb|idr|ngn|w?eth|w?btc|usd[ct](?:\.e)?|dai|eurc|bnb|matic|xrp)$/iu;
const SYMBOL = /^[a-z]{0,3}[A-Z][A-Z\d]{1,9}$/;

// One known code can be chance, as the department CAD is beside Sales, unless the others look like symbols too.
function areCurrencies(names) {
  const known = names.filter((name) => KNOWN_CURRENCY.test(name));
  return known.length > 1 || (known.length === 1 && names.every((name) => name === known[0] || SYMBOL.test(name)));
}

// #region settings
// Settings come as arguments, name=value. One that is misspelled or repeated would be ignored without a word, so both are refused.
function acceptSettings(names) {
  const seen = new Set();
  for (const arg of quorate.args) {
    const name = arg.slice(0, Math.max(0, arg.indexOf("=")));
    if (!names.includes(name)) fail(`"${arg}" isn't a setting of this program. It has ${names.join("=…, ")}=…`);
    if (seen.has(name)) fail(`The setting "${name}" is given twice. Keep one.`);
    seen.add(name);
  }
}

function option(name, otherwise) {
  const given = quorate.args.find((arg) => arg.startsWith(`${name}=`))?.slice(name.length + 1);
  return given?.trim() || (otherwise ?? fail(`Say what "${name}" is: ${name}=…`));
}

// One of a few words. The default is the first, unless `otherwise` is given.
function choice(name, allowed, otherwise = allowed[0]) {
  const given = option(name, "").toLowerCase();
  if (given !== "" && !allowed.includes(given)) fail(`${name}: write ${allowed.join(" or ")}.`);
  return given || otherwise;
}

function wholeNumber(text, where) {
  const digits = visible(text);
  if (!/^\d{1,15}$/.test(digits)) fail(`${where}: "${text}" isn't a whole number. Write digits alone.`);
  return Number(digits);
}

// Ends the program without a result. Only whoever runs it reads the message.
function fail(message) {
  console.log(message);
  quorate.exit(1);
}

// A result that people can read, too.
function readable(result) {
  return `${JSON.stringify(result, null, 2)}\n`;
}
// #endregion

// #region stream-lines
const CHUNK_BYTES = 65536;

// The package's one file of data, apart from a file that a setting names.
function dataFile(except) {
  const [file, ...others] = quorate.files.names().filter((name) => name !== except);
  if (file === undefined || others.length > 0) fail("Give this program one file: a table saved as CSV.");
  return file;
}

// Makes a function that returns the next whole lines of a file, about `size` bytes of them, and "" at its end.
function createChunkReader(file, bytes) {
  const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
  let start = bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf ? 3 : 0;

  return (size = CHUNK_BYTES) => {
    const end = bytes.indexOf(10, start + size) + 1 || bytes.length;
    const chunk = bytes.subarray(start, end);
    start = end;

    // Bytes that aren't UTF-8 all turn into one replacement character, which would make different names equal.
    const decoded = decoder.decode(chunk);
    if (chunk.includes(0) || contains(decoded, "\uFFFD")) {
      fail(`${file} isn't text in UTF-8, or has a damaged character. Correct that, and save it as UTF-8.`);
    }

    const isAscii = decoded.length === chunk.length;
    const text = isAscii ? decoded : decoded.normalize("NFC");
    return chunk.includes(13) ? text.replaceAll("\r\n", "\n").replaceAll("\r", "\n") : text;
  };
}

// The engine's `split` searches faster than its `includes`.
function contains(text, part) {
  return text.split(part, 2).length > 1;
}

// The separator is the mark that the first line has most of, unless Excel wrote it into a line above.
function findDialect(file, bytes) {
  const read = createChunkReader(file, bytes);
  let text = read();
  const [declaration, declared] = /^"?sep=([,;\t])"?[ \t]*\n/i.exec(text) ?? [];
  if (declared !== undefined) return { separator: declared, declaration };

  while (text !== "" && !/\S/.test(text)) text = read();
  const names = (/^.*\S.*$/m.exec(text)?.[0] ?? "").replace(/"[^"]*"/g, "");
  const count = (mark) => names.split(mark).length;
  const separator = [",", ";", "\t"].reduce((best, mark) => (count(mark) > count(best) ? mark : best));
  return { separator, declaration: "" };
}

// Calls `visit(cells, line)` for each line, until it returns true. Only one chunk of the file is text at a time.
function forEachLine({ file, bytes, separator, declaration }, visit) {
  const read = createChunkReader(file, bytes);
  // Only a quote at the start of a cell opens one that may hold separators and go on in the next line.
  const cell = new RegExp(` *"([^"]*(?:""[^"]*)*)" *(?=[${separator}\\n]|$)|[^${separator}\\n]*`, "y");
  const unclosed = / *"[^"]*(?:""[^"]*)*$/y;
  let text = read().slice(declaration.length) || read();
  let line = declaration === "" ? 1 : 2;

  // Reads on if the chunk ends inside the quotes that open at `start`.
  function extend(start) {
    unclosed.lastIndex = start;
    const more = unclosed.test(text) ? read(text.length - start) : "";
    text += more;
    return more !== "";
  }

  function readQuotedLine(start) {
    const cells = [];
    let breaks = 0;
    let end = start - 1;
    while (cells.length === 0 || text[end] === separator) {
      cell.lastIndex = end + 1;
      const [bare, quoted] = cell.exec(text);
      if (quoted === undefined && contains(bare, '"')) {
        if (extend(end + 1)) continue;
        if (/^ *"[^"]*$/.test(bare)) fail(`${file}, line ${line}: a quote has no end.`);
      }
      cells.push(quoted?.replaceAll('""', '"') ?? bare);
      if (quoted !== undefined) breaks += quoted.split("\n").length - 1;
      end = cell.lastIndex;
    }
    return { cells, breaks, end };
  }

  for (; text !== ""; text = read()) {
    if (!contains(text, '"')) {
      const lines = text.split("\n");
      if (lines.at(-1) === "") lines.pop();
      for (let n = 0; n < lines.length; n += 1) if (visit(lines[n].split(separator), line++)) return;
      continue;
    }

    for (let start = 0; start < text.length; line += 1) {
      let end = text.indexOf("\n", start);
      if (end < 0) end = text.length;
      const plain = text.slice(start, end);
      const row = contains(plain, '"') ? readQuotedLine(start) : { cells: plain.split(separator), breaks: 0, end };
      if (visit(row.cells, line)) return;

      line += row.breaks;
      start = row.end + 1;
      // Drop what was read, or a file of cells with several lines could end up in memory.
      if (start > CHUNK_BYTES) [text, start] = [text.slice(start), 0];
    }
  }
}
// #endregion

// #region stream-table
// Finds the heading of a table with commas, semicolons or tabs.
function openSource(file) {
  const bytes = quorate.files.bytes(file);
  const source = { file, bytes, ...findDialect(file, bytes) };

  const start = [];
  forEachLine(source, (all, line) => !isBlank(all) && start.push({ all, line }) === 2);
  if (start.length < 2) fail(`${file} needs a line with the names of its columns, and at least one line below it.`);

  const [head] = start;
  return { ...source, head, keys: head.all.map(nameKey) };
}

// Finds a table's columns. The `needed` ones have to be filled in every line. `places` has the position of each needed
// and optional column, or -1.
function openTable(needed, optional, source = openSource(dataFile())) {
  const { file, head, keys } = source;
  const at = (line) => `${file}, line ${line}`;

  const columns = [...needed, ...optional];
  const places = columns.map((name) => {
    const place = keys.indexOf(name);
    if (place !== keys.lastIndexOf(name)) fail(`${at(head.line)}: two columns are called "${name}".`);
    return place;
  });

  const missing = needed.find((_, n) => places[n] < 0);
  if (missing !== undefined) {
    const names = head.all.map((cell) => cell.trim()).join(", ");
    fail(`${at(head.line)}: there is no column "${missing}", only ${names}. The first line has to name the columns.`);
  }

  const isCommaSeparated = source.separator === "," && keys.length > 1;
  return { source, at, head, needed, columns, places, isCommaSeparated };
}

// Calls `visit(cells, line, all)` for each line of data. `cells` has the requested columns, and `all` every cell as written.
function forEachRow({ source, at, head, needed, columns, places }, visit) {
  const width = head.all.length;
  const heading = head.all[places[0]].trim().toLowerCase();

  forEachLine(source, (all, line) => {
    if (line <= head.line) return;

    const cells = [];
    for (let n = 0; n < places.length; n += 1) {
      const cell = places[n] < 0 ? "" : (all[places[n]] ?? "").trim();
      // Almost every cell shows by its first character that it isn't invisible.
      cells[n] = cell === "" || (cell > " " && cell < "~") || isVisible(cell) ? cell : "";
    }
    if (cells[0] === "" && isBlank(all)) return;

    if (all.length > width && !isBlank(all.slice(width))) {
      fail(`${at(line)}: there are more cells than columns. A text or number with a comma in it needs quotes.`);
    }
    const empty = cells.indexOf("");
    if (empty >= 0 && empty < needed.length) {
      fail(`${at(line)}: "${needed[empty]}" is empty or invisible. Fill it in, or remove the line.`);
    }

    // Files that were joined have their column names in the middle too.
    const startsAlike = cells[0].length <= heading.length && cells[0].toLowerCase() === heading;
    if (startsAlike && repeatsNames(cells)) fail(`${at(line)}: this line repeats the column names. Remove it.`);

    visit(cells, line, all);
  });

  function repeatsNames(cells) {
    return columns.every((name, n) => places[n] < 0 || nameKey(cells[n]) === name);
  }
}

function isBlank(cells) {
  return cells.join("").trim() === "";
}

function isVisible(cell) {
  return /^[\p{Lu}\p{Ll}]/u.test(cell) || nameKey(cell) !== "";
}
// #endregion

// #region name-rule
// The one rule for names, addresses and column names. Two texts with the same `spelling` are one name. Two texts that only share
// their `nameKey` may be one name or two (Weiß and Weiss, Jo Ann and Joann), so a program refuses them.

// A shortcut that saves work: in a text of these characters, only capitals and spaces can differ.
const SIMPLE_TEXT = /^[ -_a-~À-Þà-įĴ-ľŁ-ňŊ-žЀ-џぁ-ゖァ-ヺ一-鿿가-힣]*$/;

// Without characters that nobody sees, such as zero-width spaces and variation selectors. Tags stay: they tell flag emoji apart.
function visible(text) {
  if (/^[ -~]*$/.test(text)) return text.trim();
  return text
    .replace(/(?![\p{White_Space}\u{E0020}-\u{E007F}])[\p{Default_Ignorable_Code_Point}\p{Cc}\uFFF9-\uFFFC]/gu, "")
    .replace(/[\p{White_Space}\u2800]/gu, " ")
    .trim();
}

// Ignores capitals, the kind and number of spaces between words, invisible characters, how an accent is encoded, and the style of
// apostrophes and hyphens.
function spelling(text) {
  if (SIMPLE_TEXT.test(text) && !text.includes("  ")) return text.trim().toLowerCase();
  return visible(text)
    .normalize("NFC")
    .toLowerCase()
    .normalize("NFC")
    .replace(/ς/g, "σ")
    .replace(/[`´‘’ʼ]/g, "'")
    .replace(/[\u2010-\u2015\u2212]/g, "-")
    .replace(/ +/g, " ");
}

// Also ignores all spaces, compatibility forms (ﬁ, Ａ, ²), and letters whose capitals depend on the language (ß and ss, ı, İ and i).
function nameKey(text) {
  if (SIMPLE_TEXT.test(text)) return text.toLowerCase().split(" ").join("");
  return spelling(spelling(spelling(text).normalize("NFKD")).toUpperCase())
    .normalize("NFKD")
    .replace(/[ \p{Cf}]/gu, "")
    .replace(/i\u0307+/g, "i")
    .normalize("NFC");
}
// #endregion

// #region names
// Makes a function that returns each name the way it was first written, so that its spellings count as one.
function nameRegistry() {
  const byText = new Map();
  const byKey = new Map();
  return (text, at) => {
    if (byText.has(text)) return byText.get(text);
    const key = nameKey(text);
    const first = byKey.get(key) ?? { text, at };
    if (first.text !== text && spelling(first.text) !== spelling(text)) {
      fail(
        `${at}: "${text}" may be the same as "${first.text}" in ${first.at}. If so, write both alike. If not, add a word or number that tells them apart.`,
      );
    }
    byKey.set(key, first);
    byText.set(text, first.text);
    return first.text;
  };
}

// For tables with one line per name.
function refuseRepeatedNames({ rows }, column, advice) {
  const nameOf = nameRegistry();
  const lines = new Map();
  for (const { at, cells } of rows) {
    const name = nameOf(cells[column], at);
    if (lines.has(name)) fail(`${at}: "${cells[column]}" is there twice, first in ${lines.get(name)}. ${advice}`);
    lines.set(name, at);
  }
}
// #endregion

// #region stream-totals
// Words for a total. The short ones are also names, and the vague ones may be groups, so those need more evidence.
const TOTAL_WORDS =
  "(?:grand|sub|sous)?-?total[es]?|totaux|totaal|totalt|(?:gesamt|zwischen|end)summe|summe|(?:ins)?gesamt|(?:gesamt)?ergebnis|gesamtbetrag|razem|celkem|toplam|összesen|yhteensä|итого|всего|合計|合计|总计|總計|小計|小计|합계";
const SHORT_TOTAL_WORDS = "sum|suma|summa|somme|somma|soma|σ|∑";
const VAGUE_TOTAL_WORDS = "all|alle|overall|altogether|zusammen|tutti|todos";

// The most texts to remember as harmless.
const MAX_REMEMBERED = 10000;

// A total that is counted as one more line doubles a sum, or takes part in a draw. So a line that may be one is refused,
// unless the setting total-line=data says that every line counts. The table's first needed column has the names.
//
// Call `see(all, line, value)` for each row, with the number that a total would add up, and then `end(getValue)`.
// `getValue(cells, line)` returns that number again.
function createTotalCheck(table) {
  if (choice("total-line", ["refuse", "data"]) === "data") return { see() {}, end() {} };

  const among = (words) => `(?:^|\\P{L})(?:${words})(?!\\p{L})`;
  const alone = (words) => `^\\P{L}*(?:grand )?(?:${words})\\P{L}*$`;
  const totalAmong = among(`${TOTAL_WORDS}|sum of`);
  const anyAlone = alone(`${TOTAL_WORDS}|${SHORT_TOTAL_WORDS}`);
  const mayBeCalledTotal = createStartTest(TOTAL_WORDS);
  const isTotalWord = createWordTest(alone(TOTAL_WORDS));
  const isCalledTotal = (text) => mayBeCalledTotal(text) && isTotalWord(text);
  const mentionsTotal = createWordTest(`${anyAlone}|${totalAmong}`);

  const [namePlace] = table.places;
  const earlierSums = new Set();
  let [sum, lowest, highest, addends] = [0n, 0n, 0n, 0];
  let [last, lastLine, lastValue] = [[], 0, 0n];

  function refuse(all, line) {
    const shown = all.filter((cell) => cell.trim() !== "").join(", ");
    fail(
      `${table.at(line)}: "${shown}" looks like a total of other lines. Remove it. If it's data, say total-line=data.`,
    );
  }

  function see(all, line, value = 0n) {
    last = all;
    lastLine = line;
    lastValue = value;

    // Any line that is called Total, in the first column or in place of a name.
    if (isCalledTotal(all[0]) || (namePlace > 0 && isCalledTotal(all[namePlace]))) refuse(all, line);
    if (value === 0n) return;

    // Any line that mentions a total, and equals the lines right above it.
    if (earlierSums.has(sum - value) && all.some(mentionsTotal)) refuse(all, line);
    earlierSums.add(sum);
    sum += value;
    addends += 1;
    if (value < lowest) lowest = value;
    if (value > highest) highest = value;
  }

  function end(getValue) {
    // Any line that mentions a total, and equals all others. The table is only read again if a number is large enough.
    if (sum !== 0n && 2n * lowest <= sum && sum <= 2n * highest) {
      forEachRow(table, (cells, line, all) => {
        if (2n * (getValue(cells, line) ?? 0n) === sum && all.some(mentionsTotal)) refuse(all, line);
      });
    }

    // The last line, on less evidence. But beside a name, a round sum such as 1, 1, 1, 3 is more likely chance.
    const says = (pattern, texts) => texts.some(createWordTest(pattern));
    const isSum = lastValue !== 0n && 2n * lastValue === sum;
    const isNoChance = addends > 3 && /[1-9]\d+[1-9]/.test(String(lastValue));
    const isLarge = 3n * lastValue >= sum;
    if (
      says(anyAlone, last) ||
      (isLarge && says(totalAmong, [last[0], last[namePlace]])) ||
      (isSum && (isNoChance || says(among(VAGUE_TOTAL_WORDS), last)))
    ) {
      refuse(last, lastLine);
    }
  }

  return { see, end };
}

// Makes a function that says whether a text's spelling matches a pattern of words.
function createWordTest(source) {
  const pattern = new RegExp(source, "u");
  const harmless = new Set();
  return (text) => {
    const isNumber = !Number.isNaN(+text);
    if (isNumber || harmless.has(text)) return false;
    if (pattern.test(spelling(text))) return true;

    if (harmless.size < MAX_REMEMBERED) harmless.add(text);
    return false;
  };
}

// A shortcut that saves work: a text can't be one of the words if it starts with three letters that none of them has.
function createStartTest(words) {
  const known = new Map();
  return (text) => {
    const start = text.slice(0, 3);
    const earlier = known.get(start);
    if (earlier !== undefined) return earlier;

    const isPossible = !/^[a-z]{3}$/i.test(start) || words.includes(start.toLowerCase());
    if (known.size < MAX_REMEMBERED) known.set(start, isPossible);
    return isPossible;
  };
}
// #endregion

// #region stream-decimals
// Some write 1,250.50 and others 1.250,50. A reading is the digits before and after the decimal mark.
const NOTATIONS = {
  point: /^(\d+|[1-9]\d{0,2}(?:,\d{3})+)(?:\.(\d+))?$/,
  comma: /^(\d+|[1-9]\d{0,2}(?:\.\d{3})+)(?:,(\d+))?$/,
};
// Most numbers have only one reading.
const USUAL_NUMBER = /^(\d+)(?:([.,])(\d\d?|\d{4,}))?$/;

// Makes a function that reads a cell of the table's `column`th requested column. An empty cell gives undefined. A number
// with two readings, such as 1.250, needs the setting "decimal", unless the table leaves no doubt about its points.
function createDecimalReader(table, column, mayBeNegative = false) {
  if (table.places[column] < 0) return () => undefined;
  const mark = choice("decimal", ["point", "comma"], "");
  const otherMark = { point: ",", comma: "." }[mark] ?? "";
  let hasPoints;

  return (cell, line) => {
    const usual = USUAL_NUMBER.exec(cell);
    if (usual !== null && usual[2] !== otherMark)
      return { isNegative: false, whole: usual[1], fraction: usual[3] ?? "" };

    const number = parseNumber(cell, mayBeNegative);
    const { text, isNegative, point, comma } = number;
    if (text === "") return undefined;

    if (mark === "" && point && comma && !number.isWhole) {
      hasPoints ??= hasDecimalPoints(table, column, mayBeNegative);
      if (!hasPoints || !text.includes(".")) {
        const meanings = `${showReading(point)} or ${showReading(comma)}`;
        fail(`${table.at(line)}: "${text}" can mean ${meanings}. Say decimal=point or decimal=comma.`);
      }
    }

    const reading = mark === "" ? (point ?? comma) : number[mark];
    if (reading === undefined) {
      const example = mark === "comma" ? "1250,50" : "1250.50";
      fail(
        `${table.at(line)}: "${text}" isn't an amount. Write it like ${example}${mark && `, since decimal=${mark}`}.`,
      );
    }
    return { isNegative, whole: reading.whole, fraction: reading.fraction };
  };
}

function parseNumber(cell, mayBeNegative) {
  const text = visible(cell);
  const sign = mayBeNegative && text !== "" && "-−+".includes(text[0]) ? text[0] : "";
  const digits = text.slice(sign.length).trimStart();
  const point = readAs(digits, NOTATIONS.point);
  const comma = readAs(digits, NOTATIONS.comma);
  return { text, isNegative: sign !== "" && sign !== "+", isWhole: point?.whole === digits, point, comma };
}

function readAs(digits, notation) {
  const found = notation.exec(digits);
  return found === null ? undefined : { whole: found[1].replace(/\D/g, ""), fraction: found[2] ?? "" };
}

function showReading({ whole, fraction }) {
  return `${whole}.${fraction}`.replace(/\.?0*$/, "");
}

function hasDecimalPoints(table, column, mayBeNegative) {
  const found = { whole: 0, point: 0, comma: 0, unclear: 0, round: 0 };
  forEachRow(table, (cells) => {
    const { text, isWhole, point, comma } = parseNumber(cells[column], mayBeNegative);
    if (isWhole) found.whole += 1;
    else if (point && comma) {
      found.unclear += 1;
      if (text.endsWith("0")) found.round += 1;
    } else if (point) found.point += 1;
    else if (comma) found.comma += 1;
  });
  if (found.comma > 0) return false;

  // A number such as 2.5 shows the decimal mark. Where semicolons or tabs hint at decimal commas, 1.250 stays in doubt.
  if (found.point > 0) return table.isCommaSeparated || found.round === 0;

  // Commas between cells go with decimal points. But 1.250 beside 980, or beside 2.400, is how a sheet groups thousands.
  const looksGrouped = found.round === found.unclear || (found.round > 0 && found.whole > 0);
  return table.isCommaSeparated && !looksGrouped;
}
// #endregion
