// Fair draw 1.3: picks winners from a list, by a seed. The draw is only fair if nobody could choose the seed. This program can't check
// that: it repeats what the setting "from" says.
//
// Everybody has one ticket, or as many as the column "tickets" says. With twice=add, a name with several lines has the tickets of all of
// them, in the place of the first. To repeat the draw by hand:
//
// 1. The key is the SHA-256 of the seed, a space and the SHA-256 of the list's file. Seed and hashes are written in lowercase hex:
//      printf '%s %s' SEED LIST_HASH | sha256sum
// 2. Number the tickets from 1, in the order of the list. If Ada has three and Bela two, Ada holds 1 to 3, and Bela 4 and 5.
// 3. For place 1, take the SHA-256 of the key, a space and 1. Divide it by the number of tickets. The remainder plus 1 is the winning ticket.
// 4. The winner leaves with all their tickets, so nobody wins twice. Repeat steps 2 and 3 for place 2, and so on.
//
// A hash has 256 bits and there are fewer than 2^53 tickets, so their chances are equal to within one part in 2^203.

export default function draw() {
  acceptSettings(["seed", "from", "seats", "total-line", "twice"]);
  const table = openTable(["name"], ["tickets"]);
  const seats = wholeNumber(option("seats", "1"), "seats");
  const seed = option("seed").toLowerCase().replace(/^0x/, "");
  const seedFrom = option("from");
  if (!/^[0-9a-f]{64}$/.test(seed)) fail("seed: write 64 digits of 0 to 9 and a to f.");

  const { names, tickets, isWeighted } = readEntrants(table);
  const urn = createUrn(tickets);
  const allTickets = urn.left;
  if (!Number.isSafeInteger(allTickets)) fail("There are too many tickets.");
  if (urn.holders === 0) fail("Nobody has a ticket.");
  if (seats < 1 || seats > urn.holders) {
    fail(`seats: there are ${urn.holders} names${isWeighted ? " with tickets" : ""}, so write 1 to ${urn.holders}.`);
  }

  const listHash = sha256(table.source.bytes);
  const key = sha256(`${seed} ${listHash}`);
  const winners = [];
  for (let place = 1; place <= seats; place += 1) {
    const of = urn.left;
    const number = Number(BigInt(`0x${sha256(`${key} ${place}`)}`) % BigInt(of)) + 1;
    const { index, held } = takeHolder(urn, number);
    winners.push({ place, number, of, name: names[index], ...(isWeighted && { tickets: held }) });
  }

  return readable({
    names: names.length,
    ...(isWeighted && { tickets: allTickets }),
    listHash,
    seedNote: "This program didn't check where the seed came from. The source is as the organizer stated it.",
    seedFrom,
    seed,
    key,
    winners,
  });
}

function readEntrants(table) {
  const [names, lines, tickets] = [[], [], []];
  const indexByKey = new Map();
  const totals = createTotalCheck(table);
  const addsLines = choice("twice", ["refuse", "add"]) === "add";
  let isWeighted;
  let hasAdded = false;

  forEachRow(table, (cells, line, all) => {
    const name = cells[0];
    const hasTickets = cells[1] !== "";
    isWeighted ??= hasTickets;
    if (hasTickets !== isWeighted) {
      fail(`${table.at(isWeighted ? line : lines[0])}: "tickets" is empty. Write how many, or 0 for none.`);
    }
    const count = isWeighted ? readTickets(cells[1], table, line) : 1;
    totals.see(all, line, isWeighted ? BigInt(count) : 0n);

    const key = nameKey(name);
    const earlier = indexByKey.get(key);
    if (earlier !== undefined) {
      const [firstAt, at] = [table.at(lines[earlier]), table.at(line)];
      requireSameName(names[earlier], firstAt, name, at);
      if (!addsLines) {
        fail(
          `${at}: "${name}" is there twice, first in ${firstAt}. Tell them apart, remove one, or say twice=add to add up their tickets.`,
        );
      }
      tickets[earlier] += count;
      hasAdded = true;
      return;
    }
    // One text in place of two equal ones saves memory.
    indexByKey.set(key === name ? name : key, names.length);

    names.push(name);
    lines.push(line);
    tickets.push(count);
  });

  totals.end((cells, line) => BigInt(readTickets(cells[1], table, line)));
  return { names, tickets, isWeighted: isWeighted || hasAdded };
}

// Exports write 3 as 3.0 or 3.00. But 3.000 could be three thousand.
function readTickets(cell, table, line) {
  if (/^\d{1,15}$/.test(cell)) return Number(cell);
  const [, whole = cell] = /^(\d+)[.,](?:00?|0{4,})$/.exec(visible(cell)) ?? [];
  return wholeNumber(whole, table.at(line));
}

// Refuses two spellings that may be two people.
function requireSameName(first, firstAt, name, at) {
  if (first === name) return;
  const nameOf = nameRegistry();
  nameOf(first, firstAt);
  nameOf(name, at);
}

// Counts the tickets of each block of names, so that finding a ticket doesn't take a walk through the whole list.
function createUrn(tickets) {
  const blockSize = Math.ceil(Math.sqrt(tickets.length));
  const urn = { tickets, blockSize, blocks: [], left: 0, holders: 0 };
  for (let start = 0; start < tickets.length; start += blockSize) {
    const held = tickets.slice(start, start + blockSize).filter(Boolean);
    const sum = held.reduce((all, count) => all + count, 0);
    urn.blocks.push(sum);
    urn.left += sum;
    urn.holders += held.length;
  }
  return urn;
}

// Finds who holds a ticket, and takes all of their tickets out.
function takeHolder(urn, ticket) {
  const { tickets, blockSize, blocks } = urn;
  let rest = ticket;
  let block = 0;
  for (; rest > blocks[block]; block += 1) rest -= blocks[block];
  let index = block * blockSize;
  for (; rest > tickets[index]; index += 1) rest -= tickets[index];

  const held = tickets[index];
  tickets[index] = 0;
  blocks[block] -= held;
  urn.left -= held;
  return { index, held };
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

// #region host-hashes
const { createHash } = require("node:crypto");

// SHA-256 of text or bytes, in hex, as `sha256sum` prints it.
function sha256(data) {
  return createHash("sha256").update(data).digest("hex");
}

// Ethereum's Keccak-256 of each message. All are hex of one length.
function keccak256(messages) {
  // They're copied 16 digits at a time.
  const size = messages[0].length;
  const padding = "0".repeat(-size & 15);
  const view = new DataView(new ArrayBuffer((size + padding.length) / 2));
  const bytes = new Uint8Array(view.buffer, 0, size / 2);
  return messages.map((message) => {
    const hex = message + padding;
    for (let at = 0; at < hex.length; at += 16) view.setBigUint64(at >> 1, BigInt(`0x${hex.slice(at, at + 16)}`));
    return createHash("keccak-256").update(bytes).digest("hex");
  });
}
// #endregion
