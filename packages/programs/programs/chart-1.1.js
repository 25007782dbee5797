// Chart 1.1: one bar for each name.
//
// Lines of the same name are added up. Without amounts, lines are counted. Where there are too many names, the smallest are added up as "others".

export default function chart() {
  acceptSettings(["most", "decimal", "total-line"]);
  const most = wholeNumber(option("most", "20"), "most");
  if (most < 2 || most > 60) fail("most: write 2 to 60.");
  const table = readTable(["name"], ["amount"]);
  const amounts = readAmounts(table, "amount", true);
  refuseTotalLines(table, ["name"], amounts);

  const nameOf = nameRegistry();
  const bars = new Map();
  table.rows.forEach(({ at, cells }, index) => {
    const name = nameOf(cells.name, at);
    bars.set(name, (bars.get(name) ?? 0n) + (table.places.has("amount") ? (amounts[index] ?? 0n) : ONE));
  });
  const bar = ([name, value]) => ({ name, amount: written(value) });
  if (bars.size <= most) return readable({ chart: Array.from(bars, bar) });

  // The bar for the others takes the place of one, and takes in a name "others".
  const size = (name) => (bars.get(name) < 0n ? -bars.get(name) : bars.get(name));
  const bySize = [...bars.keys()]
    .filter((name) => spelling(name) !== "others")
    .sort((a, b) => Number(size(b) > size(a)) - Number(size(a) > size(b)));
  const shown = new Set(bySize.slice(0, most - 1));
  const others = [...bars].reduce((sum, [name, value]) => (shown.has(name) ? sum : sum + value), 0n);
  return readable({ chart: [...[...bars].filter(([name]) => shown.has(name)), ["others", others]].map(bar) });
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

// #region table
// The package's one file of data, apart from a file that a setting names.
function dataFile(except) {
  const [file, ...others] = quorate.files.names().filter((name) => name !== except);
  if (file === undefined || others.length > 0) fail("Give this program one file: a table saved as CSV.");
  return file;
}

// Bytes that aren't UTF-8 all turn into one replacement character, which would make different names equal.
function readText(file, mayBeDamaged = false) {
  const text = quorate.files.text(file).normalize("NFC");
  if (text.includes("\0") || (!mayBeDamaged && text.includes("\uFFFD"))) {
    fail(`${file} isn't text in UTF-8, or has a damaged character. Correct that, and save it as UTF-8.`);
  }
  return text.replaceAll("\r\n", "\n").replaceAll("\r", "\n");
}

// Reads a table with commas, semicolons or tabs. The `needed` columns have to be filled in every line. Each row has its line in `at`,
// the requested columns in `cells`, and every cell as written in `all`.
function readTable(needed, optional = [], file = dataFile()) {
  const { separator, lines } = splitTable(file, readText(file));
  const [head, ...body] = lines;
  if (body.length === 0) fail(`${file} needs a line with the names of its columns, and at least one line below it.`);
  const keys = head.all.map(nameKey);
  const places = new Map();
  const requireColumn = (name) => {
    if (places.has(name)) return;
    const names = head.all.map((cell) => cell.trim()).join(", ");
    fail(`${head.at}: there is no column "${name}", only ${names}. The first line has to name the columns.`);
  };
  for (const name of [...needed, ...optional]) {
    const place = keys.indexOf(nameKey(name));
    if (place !== keys.lastIndexOf(nameKey(name))) fail(`${head.at}: two columns are called "${name}".`);
    if (place >= 0) places.set(name, place);
  }
  needed.forEach(requireColumn);

  const used = [...places];
  // Almost every cell shows by its first character that it isn't invisible.
  const isVisible = (cell) => (cell > " " && cell < "~") || /^[\p{Lu}\p{Ll}]/u.test(cell) || nameKey(cell) !== "";
  const rows = body.map(({ at, all }) => {
    if (all.length > keys.length && all.slice(keys.length).join("").trim() !== "") {
      fail(`${at}: there are more cells than columns. A text or number with a comma in it needs quotes.`);
    }
    const cells = Object.create(null);
    for (const [name, place] of used) {
      const cell = (all[place] ?? "").trim();
      cells[name] = cell !== "" && isVisible(cell) ? cell : "";
    }
    for (const name of needed) {
      if (cells[name] === "") fail(`${at}: "${name}" is empty or invisible. Fill it in, or remove the line.`);
    }
    return { at, cells, all };
  });
  refuseRepeatedHeading(head, rows, used);
  return { head, rows, places, requireColumn, isCommaSeparated: separator === "," && keys.length > 1 };
}

// Files that were joined have their column names in the middle too. Only where candidates have numbers is 1,2 also a ballot.
function refuseRepeatedHeading(head, rows, used) {
  if (used.length === 0) return;
  const [[first, place]] = used;
  const heading = head.all[place].trim().toLowerCase();
  const repeated = rows.find(
    ({ cells }) =>
      cells[first].toLowerCase() === heading && used.every(([name]) => nameKey(cells[name]) === nameKey(name)),
  );
  if (repeated === undefined || rows.every(({ cells }) => /^\d*$/.test(cells[first]))) return;
  fail(`${repeated.at}: this line repeats the column names. Remove it.`);
}

// The separator is the mark that the first line has most of, unless Excel wrote it into a line above. Empty lines are skipped.
function splitTable(file, text) {
  const [declaration = "", declared] = /^"?sep=([,;\t])"?[ \t]*\n/i.exec(text) ?? [];
  const names = (/^.*\S.*$/m.exec(text)?.[0] ?? "").replace(/"[^"]*"/g, "");
  const count = (mark) => names.split(mark).length;
  const separator = declared ?? [",", ";", "\t"].reduce((best, mark) => (count(mark) > count(best) ? mark : best));
  // Only a quote at the start of a cell opens one that may hold separators and go on in the next line.
  const cell = new RegExp(` *"([^"]*(?:""[^"]*)*)" *(?=[${separator}\\n]|$)|[^${separator}\\n]*`, "y");
  const lines = [];
  for (let start = declaration.length, number = declared ? 2 : 1; start < text.length; number += 1) {
    const at = `${file}, line ${number}`;
    let end = text.indexOf("\n", start);
    if (end < 0) end = text.length;
    const line = text.slice(start, end);
    const all = line.includes('"') ? [] : line.split(separator);
    if (all.length === 0) {
      for (end = start - 1; all.length === 0 || text[end] === separator; end = cell.lastIndex) {
        cell.lastIndex = end + 1;
        const [bare, quoted] = cell.exec(text);
        if (quoted === undefined && /^ *"[^"]*$/.test(bare)) fail(`${at}: a quote has no end.`);
        all.push(quoted?.replaceAll('""', '"') ?? bare);
        number += bare.split("\n").length - 1;
      }
    }
    if (all.join("").trim() !== "") lines.push({ at, all });
    start = end + 1;
  }
  return { separator, lines };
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

// #region total-lines
// Words for a total. The short ones are also names, and the vague ones may be groups, so those need more evidence.
const TOTAL_WORDS =
  "(?:grand|sub|sous)?-?total[es]?|totaux|totaal|totalt|(?:gesamt|zwischen|end)summe|summe|(?:ins)?gesamt|(?:gesamt)?ergebnis|gesamtbetrag|razem|celkem|toplam|összesen|yhteensä|итого|всего|合計|合计|总计|總計|小計|小计|합계";
const SHORT_TOTAL_WORDS = "sum|suma|summa|somme|somma|soma|σ|∑";
const VAGUE_TOTAL_WORDS = "all|alle|overall|altogether|zusammen|tutti|todos";

// A total that is counted as one more line doubles a sum, or takes part in a draw. So a line that may be one is refused, unless the
// setting total-line=data says that every line counts. `values` are the numbers that a total would add up, one for each row.
function refuseTotalLines({ rows, places }, nameColumns, values = []) {
  if (choice("total-line", ["refuse", "data"]) === "data") return;
  const refuse = ({ at, all }) => {
    const shown = all.filter((cell) => cell.trim() !== "").join(", ");
    fail(`${at}: "${shown}" looks like a total of other lines. Remove it. If it's data, say total-line=data.`);
  };
  const among = (words) => new RegExp(`(?:^|\\P{L})(?:${words})(?!\\p{L})`, "u");
  const alone = (words) => new RegExp(`^\\P{L}*(?:grand )?(?:${words})\\P{L}*$`, "u");
  const says = (pattern, texts) => texts.some((text) => pattern.test(spelling(text)));
  const totalAmong = among(`${TOTAL_WORDS}|sum of`);
  const anyAlone = alone(`${TOTAL_WORDS}|${SHORT_TOTAL_WORDS}`);

  // Any line that is called Total, in the first column or in place of a name.
  const totalAlone = alone(TOTAL_WORDS);
  const labelPlaces = [...new Set([0, ...nameColumns.map((name) => places.get(name))])];
  for (const place of labelPlaces) {
    for (const label of new Set(rows.map(({ all }) => all[place] ?? ""))) {
      if (totalAlone.test(spelling(label))) refuse(rows.find(({ all }) => all[place] === label));
    }
  }

  // Any line that mentions a total, and equals the lines right above it or all others.
  const sumOfAll = values.reduce((sum, value) => sum + (value ?? 0n), 0n);
  const earlierSums = new Set();
  const innocent = new Set();
  let sumAbove = 0n;
  values.forEach((value, index) => {
    if (!value) return;
    if (earlierSums.has(sumAbove - value) || 2n * value === sumOfAll) {
      const texts = rows[index].all.filter((text) => !innocent.has(text));
      if (says(anyAlone, texts) || says(totalAmong, texts)) refuse(rows[index]);
      for (const text of texts) innocent.add(text);
    }
    earlierSums.add(sumAbove);
    sumAbove += value;
  });

  // The last line, on less evidence. But beside a name, a round sum such as 1, 1, 1, 3 is more likely chance.
  const last = rows.at(-1);
  const value = values.at(-1) ?? 0n;
  const hasName = nameColumns.some((name) => last.cells[name]);
  const isSum = value !== 0n && 2n * value === sumOfAll;
  const isNoChance = values.filter(Boolean).length > 3 && (!hasName || /[1-9]\d+[1-9]/.test(String(value)));
  const labels = labelPlaces.map((place) => last.all[place] ?? "");
  if (
    says(anyAlone, last.all) ||
    (3n * value >= sumOfAll && says(totalAmong, labels)) ||
    (isSum && (isNoChance || says(among(VAGUE_TOTAL_WORDS), last.all))) ||
    (!hasName && says(/^(?:average|mean|durchschnitt|mittelwert):?$/, last.all))
  ) {
    refuse(last);
  }
}
// #endregion

// #region decimals
// Some write 1,250.50 and others 1.250,50. A reading is the digits before and after the decimal mark.
const NOTATIONS = {
  point: /^(\d+|[1-9]\d{0,2}(?:,\d{3})+)(?:\.(\d+))?$/,
  comma: /^(\d+|[1-9]\d{0,2}(?:\.\d{3})+)(?:,(\d+))?$/,
};

function readingsOf(text) {
  // A shortcut for the usual numbers, which have one reading.
  const usual = /^(\d+)(?:([.,])(\d\d?|\d{4,}))?$/.exec(text);
  if (usual !== null) {
    const reading = { whole: usual[1], fraction: usual[3] ?? "" };
    return usual[2] === "." ? { point: reading } : usual[2] === "," ? { comma: reading } : { either: reading };
  }
  const readings = {};
  for (const mark of ["point", "comma"]) {
    const [, whole, fraction = ""] = NOTATIONS[mark].exec(text) ?? [];
    if (whole !== undefined) readings[mark] = { whole: whole.replace(/\D/g, ""), fraction };
  }
  return readings;
}

function bothMeanings({ point, comma }) {
  const show = ({ whole, fraction }) => `${whole}.${fraction}`.replace(/\.?0*$/, "");
  return `${show(point)} or ${show(comma)}`;
}

// Reads a column of numbers. An empty cell gives undefined. A number with two readings, such as 1.250, needs the setting "decimal",
// unless the table leaves no doubt that its points are decimal points.
function readDecimals(table, column, mayBeNegative = false) {
  if (!table.places.has(column)) return [];
  const numbers = table.rows.map(({ cells }) => {
    const text = visible(cells[column]);
    const sign = mayBeNegative && text !== "" && "-−+".includes(text[0]) ? text[0] : "";
    const { either, point, comma } = readingsOf(text.slice(sign.length).trimStart());
    return { text, isNegative: sign !== "" && sign !== "+", either, point, comma };
  });
  const mark = choice("decimal", ["point", "comma"], "");
  const hasPoints = mark === "" && hasDecimalPoints(table, numbers);
  return numbers.map((number, index) => {
    const { text, isNegative, either, point, comma } = number;
    const { at } = table.rows[index];
    if (text === "") return undefined;
    if (mark === "" && point && comma && !(hasPoints && text.includes("."))) {
      fail(`${at}: "${text}" can mean ${bothMeanings(number)}. Say decimal=point or decimal=comma.`);
    }
    const reading = either ?? (mark === "" ? (point ?? comma) : number[mark]);
    if (reading === undefined) {
      const example = mark === "comma" ? "1250,50" : "1250.50";
      fail(`${at}: "${text}" isn't an amount. Write it like ${example}${mark && `, since decimal=${mark}`}.`);
    }
    return { at, text, isNegative, whole: reading.whole, fraction: reading.fraction };
  });
}

function hasDecimalPoints({ head, isCommaSeparated }, numbers) {
  if (numbers.some(({ point, comma }) => comma && !point)) return false;
  const unclear = numbers.filter(({ point, comma }) => point && comma);
  const round = unclear.filter(({ text }) => text.endsWith("0"));
  // A number such as 2.5 shows the decimal mark. Where semicolons or tabs hint at decimal commas, 1.250 stays in doubt.
  if (numbers.some(({ point, comma }) => point && !comma)) {
    return isCommaSeparated || head.all.length === 1 || round.length === 0;
  }
  // Commas between cells go with decimal points. But 1.250 beside 980, or beside 2.400, is how a sheet groups thousands.
  const looksGrouped = round.length === unclear.length || (round.length > 0 && numbers.some(({ either }) => either));
  return isCommaSeparated && !looksGrouped;
}
// #endregion

// #region amounts
// Amounts are whole numbers of a unit so small that 1 has 18 decimal places. Nothing is computed with floating point.
const ONE = 10n ** 18n;

function amountOf({ whole, fraction, isNegative }, where) {
  if (fraction.length > 18) fail(`${where}: a number can have up to 18 decimal places. Round it.`);
  const value = BigInt(whole + fraction.padEnd(18, "0"));
  return isNegative ? -value : value;
}

// The amounts of a column, one for each row. An empty cell gives undefined.
function readAmounts(table, column, mayBeNegative = false) {
  return readDecimals(table, column, mayBeNegative).map((number) => number && amountOf(number, number.at));
}

// An amount in a setting. A sum of money comes with its `places`: with two of them, 1.250 isn't a way to write 1.25.
function settingAmount({ isCommaSeparated }, name, text, places = 18) {
  const readings = readingsOf(visible(text));
  const { either, point, comma } = readings;
  if (!(point && comma)) {
    return amountOf(
      either ?? point ?? comma ?? fail(`${name}: "${text}" isn't an amount. Write it like 1250.50.`),
      name,
    );
  }
  const usual = isCommaSeparated && /\.\d\d[1-9]$/.test(text) ? "point" : "";
  const reading = readings[choice("decimal", ["point", "comma"], usual)];
  if (reading !== undefined && reading.fraction.length <= places) return amountOf(reading, name);
  const [small, large] = point.fraction === "" ? [comma, point] : [point, comma];
  const decimal = `${small.whole}.${small.fraction}0`;
  return fail(`${name}: "${text}" can mean ${bothMeanings(readings)}. Write ${decimal} or ${large.whole}.`);
}

// With so many decimal places, or as many as it needs.
function written(value, places) {
  if (value < 0n) return `-${written(-value, places)}`;
  const digits = String(value).padStart(19, "0");
  const decimals = digits.slice(-18);
  const kept = places === undefined ? decimals.replace(/0+$/, "") : decimals.slice(0, places);
  return digits.slice(0, -18) + (kept === "" ? "" : `.${kept}`);
}

// To so many decimal places, halves away from zero.
function rounded(value, places) {
  if (value < 0n) return -rounded(-value, places);
  const unit = 10n ** BigInt(18 - places);
  return ((value + unit / 2n) / unit) * unit;
}

// Divides a total by weights, so that the parts add up to it: what rounding leaves goes to those who lost most by it, on a tie to the first.
function divide(total, weights, places) {
  const unit = 10n ** BigInt(18 - places);
  if (total % unit !== 0n) fail(`${written(total)} has more than ${places} decimal places. Say places=… for more.`);
  const sum = weights.reduce((all, weight) => all + weight, 0n);
  const parts = weights.map((weight, index) => ({
    index,
    units: ((total / unit) * weight) / sum,
    lost: ((total / unit) * weight) % sum,
  }));
  let left = parts.reduce((rest, { units }) => rest - units, total / unit);
  for (const part of [...parts].sort(
    (a, b) => Number(b.lost > a.lost) - Number(a.lost > b.lost) || a.index - b.index,
  )) {
    if (left === 0n) break;
    part.units += 1n;
    left -= 1n;
  }
  return parts.map(({ units }) => units * unit);
}

function decimalPlaces() {
  const places = wholeNumber(option("places", "2"), "places");
  return places <= 18 ? places : fail("places: 18 are the most.");
}
// #endregion
