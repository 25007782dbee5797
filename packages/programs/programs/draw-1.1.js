// Fair draw 1.1: picks winners from a list, by a seed. The draw is only fair if nobody could choose the seed. This program can't check
// that: it repeats what the setting "from" says.
//
// Everybody has one ticket, or as many as the column "tickets" says. To repeat the draw by hand:
//
// 1. The key is the SHA-256 of the seed, a space and the SHA-256 of the list's file. Seed and hashes are written in lowercase hex:
//      printf '%s %s' SEED LIST_HASH | sha256sum
// 2. Number the tickets from 1, in the order of the list. If Ada has three and Bela two, Ada holds 1 to 3, and Bela 4 and 5.
// 3. For place 1, take the SHA-256 of the key, a space and 1. Divide it by the number of tickets. The remainder plus 1 is the winning ticket.
// 4. The winner leaves with all their tickets, so nobody wins twice. Repeat steps 2 and 3 for place 2, and so on.
//
// A hash has 256 bits and there are fewer than 2^53 tickets, so their chances are equal to within one part in 2^203.

export default function draw({ files }) {
  acceptSettings(["seed", "from", "seats", "total-line"]);
  const table = readTable(["name"], ["tickets"]);
  const seats = wholeNumber(option("seats", "1"), "seats");
  const seed = option("seed").toLowerCase().replace(/^0x/, "");
  const seedFrom = option("from");
  if (!/^[0-9a-f]{64}$/.test(seed)) fail("seed: write 64 digits of 0 to 9 and a to f.");
  const tickets = readCounts(table, "tickets");
  refuseTotalLines(table, ["name"], tickets?.map(BigInt));
  refuseRepeatedNames(table, "name", 'Tell them apart or remove one. For more chances, use a column "tickets".');

  const left = table.rows
    .map(({ cells }, index) => ({ name: cells.name, tickets: tickets?.[index] ?? 1 }))
    .filter((entry) => entry.tickets > 0);
  if (left.length === 0) fail("Nobody has a ticket.");
  if (seats < 1 || seats > left.length) {
    fail(`seats: there are ${left.length} names${tickets ? " with tickets" : ""}, so write 1 to ${left.length}.`);
  }

  const listHash = sha256(files.bytes(dataFile()));
  const key = sha256(`${seed} ${listHash}`);
  const allTickets = left.reduce((sum, entry) => sum + entry.tickets, 0);
  const winners = [];
  for (let place = 1, of = allTickets; place <= seats; place += 1) {
    const number = Number(BigInt(`0x${sha256(`${key} ${place}`)}`) % BigInt(of)) + 1;
    const [winner] = left.splice(tickets ? holderOf(number, left) : number - 1, 1);
    winners.push({ place, number, of, name: winner.name, ...(tickets && { tickets: winner.tickets }) });
    of -= winner.tickets;
  }
  return readable({
    names: table.rows.length,
    ...(tickets && { tickets: allTickets }),
    listHash,
    seedNote: "This program didn't check where the seed came from. The source is as the organizer stated it.",
    seedFrom,
    seed,
    key,
    winners,
  });
}

function holderOf(ticket, entries) {
  let index = 0;
  for (let last = entries[0].tickets; last < ticket; last += entries[index].tickets) index += 1;
  return index;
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

// #region counts
// Reads a column that says how many times each line counts. Undefined if there is no such column, or nothing in it.
function readCounts({ rows }, column) {
  if (!rows.some(({ cells }) => cells[column])) return undefined;
  const counts = rows.map(({ at, cells }) =>
    wholeNumber(cells[column] || fail(`${at}: "${column}" is empty. Write how many, or 0 for none.`), at),
  );
  if (!Number.isSafeInteger(counts.reduce((sum, count) => sum + count, 0))) fail(`There are too many ${column}.`);
  return counts;
}
// #endregion

// #region sha256
// Its constants: the first bits of the roots of the first primes.
const SHA256_START = [0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a, 0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19];
const SHA256_ROUNDS = [
  0x428a2f98, 0x71374491, 0xb5c0fbcf, 0xe9b5dba5, 0x3956c25b, 0x59f111f1, 0x923f82a4, 0xab1c5ed5, 0xd807aa98,
  0x12835b01, 0x243185be, 0x550c7dc3, 0x72be5d74, 0x80deb1fe, 0x9bdc06a7, 0xc19bf174, 0xe49b69c1, 0xefbe4786,
  0x0fc19dc6, 0x240ca1cc, 0x2de92c6f, 0x4a7484aa, 0x5cb0a9dc, 0x76f988da, 0x983e5152, 0xa831c66d, 0xb00327c8,
  0xbf597fc7, 0xc6e00bf3, 0xd5a79147, 0x06ca6351, 0x14292967, 0x27b70a85, 0x2e1b2138, 0x4d2c6dfc, 0x53380d13,
  0x650a7354, 0x766a0abb, 0x81c2c92e, 0x92722c85, 0xa2bfe8a1, 0xa81a664b, 0xc24b8b70, 0xc76c51a3, 0xd192e819,
  0xd6990624, 0xf40e3585, 0x106aa070, 0x19a4c116, 0x1e376c08, 0x2748774c, 0x34b0bcb5, 0x391c0cb3, 0x4ed8aa4a,
  0x5b9cca4f, 0x682e6ff3, 0x748f82ee, 0x78a5636f, 0x84c87814, 0x8cc70208, 0x90befffa, 0xa4506ceb, 0xbef9a3f7,
  0xc67178f2,
];

// SHA-256 of text or bytes, in hex, as FIPS 180-4 describes it and as `sha256sum` prints it.
function sha256(data) {
  const bytes = typeof data === "string" ? utf8(data) : data;
  const blocks = new Uint8Array(Math.ceil((bytes.length + 9) / 64) * 64);
  blocks.set(bytes);
  blocks[bytes.length] = 0x80;
  const view = new DataView(blocks.buffer);
  view.setBigUint64(blocks.length - 8, BigInt(bytes.length) * 8n);
  const state = Int32Array.from(SHA256_START);
  const w = new Int32Array(64);
  for (let at = 0; at < blocks.length; at += 64) {
    for (let i = 0; i < 16; i += 1) w[i] = view.getInt32(at + 4 * i);
    for (let i = 16; i < 64; i += 1) {
      const x = w[i - 15];
      const y = w[i - 2];
      const s0 = ((x >>> 7) | (x << 25)) ^ ((x >>> 18) | (x << 14)) ^ (x >>> 3);
      const s1 = ((y >>> 17) | (y << 15)) ^ ((y >>> 19) | (y << 13)) ^ (y >>> 10);
      w[i] = w[i - 16] + s0 + w[i - 7] + s1;
    }
    let [a, b, c, d, e, f, g, h] = state;
    for (let i = 0; i < 64; i += 1) {
      const s1 = ((e >>> 6) | (e << 26)) ^ ((e >>> 11) | (e << 21)) ^ ((e >>> 25) | (e << 7));
      const s0 = ((a >>> 2) | (a << 30)) ^ ((a >>> 13) | (a << 19)) ^ ((a >>> 22) | (a << 10));
      const one = (h + s1 + ((e & f) ^ (~e & g)) + SHA256_ROUNDS[i] + w[i]) | 0;
      const two = s0 + ((a & b) ^ (a & c) ^ (b & c));
      h = g;
      g = f;
      f = e;
      e = (d + one) | 0;
      d = c;
      c = b;
      b = a;
      a = (one + two) | 0;
    }
    [a, b, c, d, e, f, g, h].forEach((value, index) => {
      state[index] += value;
    });
  }
  return [...state].map((word) => (word >>> 0).toString(16).padStart(8, "0")).join("");
}

function utf8(text) {
  const escaped = encodeURIComponent(text).replace(/%(..)/g, (_, hex) => String.fromCharCode(Number.parseInt(hex, 16)));
  return Uint8Array.from(escaped, (letter) => letter.charCodeAt(0));
}
// #endregion
