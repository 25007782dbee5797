// Reward root 1.3: turns a list of rewards into the Merkle root by which a contract pays them.
//
// The result has 64 bytes: the root, and the sum of all amounts. With for=ADDRESS it's that account's proof, and with for=all
// everybody's, as JSON. Every tree sorts each pair before it hashes it. The setting "tree" chooses the rest:
//
//   standard             OpenZeppelin's StandardMerkleTree
//   packed               merkletreejs with `sort: true`, and a beneficiary in each leaf
//   merkletreejs         merkletreejs with `sortPairs: true`. Only this root depends on the order of the list
//   merkletreejs-sorted  merkletreejs with `sort: true`
//   uniswap              Uniswap's merkle-distributor
//
// With previous=FILE, amounts are all that an account ever earned. The list is compared with the one before, and an amount that fell or
// vanished is refused unless lower=allow. The comparison doesn't change the root.

// The amount and the index are uint256.
const LEAVES = {
  standard: "keccak256(bytes.concat(keccak256(abi.encode(account, amount))))",
  packed: "keccak256(abi.encodePacked(account, beneficiary, amount))",
  merkletreejs: "keccak256(abi.encodePacked(account, amount))",
  "merkletreejs-sorted": "keccak256(abi.encodePacked(account, amount))",
  uniswap: "keccak256(abi.encodePacked(index, account, amount))",
};

export default function rewardRoot() {
  acceptSettings(["decimals", "twice", "tree", "for", "previous", "lower", "decimal"]);
  const decimals = wholeNumber(option("decimals", "0"), "decimals");
  if (decimals > 77) fail("decimals: write how many decimal places the token has, usually 18 or 6.");
  const tree = choice("tree", Object.keys(LEAVES));
  const mayFall = choice("lower", ["refuse", "allow"]) === "allow";
  const wanted = visible(option("for", "")).toLowerCase();
  const previous = option("previous", "");
  if (tree === "uniswap" && previous !== "") {
    fail(
      "Uniswap's distributor pays each list in full, so amounts that include an earlier list would be paid twice. List only what is new, and leave out previous=FILE.",
    );
  }
  const files = quorate.files.names();
  if (previous === "" ? files.length === 2 : !files.includes(previous) || files.length !== 2) {
    fail(
      `To compare two lists, give both files and name the older one: previous=FILE. There is ${files.join(" and ")}.`,
    );
  }

  const rewards = readRewards(dataFile(previous), decimals, tree === "packed", createPayeeCheck(tree));
  if (previous !== "" && !mayFall) refuseLowerAmounts(readRewards(previous, decimals, false), rewards);
  const list = [...rewards.byKey.values()];
  const total = list.reduce((sum, { amount }) => sum + amount, 0n);
  if (total >> 256n !== 0n) fail("The sum of all amounts is too large for a contract.");
  if (tree === "uniswap") assignIndexes(list, rewards.at);

  const hashes = mapInBatches(list.length, (start, end) => hashLeaves(list.slice(start, end), tree));
  const leaves = tree === "merkletreejs" ? hashes : hashes.toSorted();
  const { root, getProof } = (tree === "standard" ? standardTree : layeredTree)(leaves);
  const toClaim = ({ index, amount }, place) => ({
    index,
    amount: `${amount}`,
    proof: getProof(place).map((hash) => `0x${hash}`),
  });

  if (wanted === "all") {
    const places = new Map(leaves.map((leaf, place) => [leaf, place]));
    // One line at a time, because returning so long a text takes 30 times its size in memory.
    print(`{\n  "root": "0x${root}",\n  "tree": "${tree}",\n  "leaf": "${LEAVES[tree]}",`);
    print(`  "total": "${total}",\n  "claims": {`);
    list.forEach((reward, n) => {
      const claim = JSON.stringify(toClaim(reward, places.get(hashes[n])));
      print(`    "0x${reward.key}": ${claim}${n < list.length - 1 ? "," : ""}`);
    });
    print("  }\n}");
    return;
  }
  if (wanted !== "") {
    const reward = rewards.byKey.get(addressOf(wanted) ?? refuseAddress(wanted, "for"));
    const claim = reward && toClaim(reward, leaves.indexOf(hashes[list.indexOf(reward)]));
    return readable({ account: wanted, ...(claim ?? { amount: "0", proof: [] }), root: `0x${root}` });
  }
  console.log(`${list.length} accounts, ${total} in all, root 0x${root}`);
  return Uint8Array.from((root + word(total)).match(/../g), (byte) => Number.parseInt(byte, 16));
}

const NOBODY = "0".repeat(40);
// How many messages are built and hashed at a time.
const BATCH = 2048;

// Returns each account's amount, its first line and who is paid. `check` sees every line.
function readRewards(file, decimals, isPacked, check) {
  const table = openTable(["account", "amount"], ["beneficiary"], openSource(file));
  const readDecimal = createDecimalReader(table, 1);
  const mayRepeat = choice("twice", ["refuse", "add"]) === "add";
  const byKey = new Map();

  function readAddress(cell, line) {
    const key = addressOf(cell);
    if (key !== undefined) return { text: cell, key };

    const text = visible(cell);
    return { text, key: addressOf(text) ?? refuseAddress(text, table.at(line)) };
  }

  forEachRow(table, (cells, line) => {
    const at = table.at(line);
    const number = readDecimal(cells[1], line);
    const account = readAddress(cells[0], line);
    const payee = cells[2] === "" ? account : readAddress(cells[2], line);
    const amount = unitsOf(number, decimals, cells[1], at);
    check?.see(account, payee, at);

    const { key, text } = account;
    const known = byKey.get(key);
    if (known === undefined) {
      byKey.set(key, { key, text, paidTo: payee.key, amount, line });
      return;
    }

    const firstAt = table.at(known.line);
    if (!mayRepeat)
      fail(`${at}: ${text} is there twice, first in ${firstAt}. Remove one, or add them up with twice=add.`);
    if (isPacked && known.paidTo !== payee.key) fail(`${at}: ${text} has another beneficiary in ${firstAt}.`);
    known.amount += amount;
  });

  check?.end();
  return { byKey, at: table.at };
}

// Refuses addresses whose rewards would be lost.
function createPayeeCheck(tree) {
  let waiting = [];

  function end() {
    if (waiting.length > 0) requireChecksums(waiting);
    waiting = [];
  }

  function see(account, payee, at) {
    if (account.key === NOBODY || payee.key === NOBODY) {
      fail(`${at}: nobody owns the zero address, so its reward would be lost. Correct or remove the line.`);
    }
    if (tree !== "packed" && payee.key !== account.key) {
      fail(
        `${at}: the ${tree} tree pays the account, not its beneficiary. To pay the beneficiary, write that address as the account. Only if your contract's leaves have a beneficiary, say tree=packed.`,
      );
    }

    if (hasChecksum(account)) waiting.push({ ...account, at });
    if (payee !== account && hasChecksum(payee)) waiting.push({ ...payee, at });
    if (waiting.length >= BATCH) end();
  }

  return { see, end };
}

// An address with small and capital letters has a checksum in them (ERC-55): it shows a wrong digit.
function hasChecksum({ text, key }) {
  return !text.endsWith(key) && /[a-f]/.test(text);
}

function requireChecksums(addresses) {
  toChecksummed(addresses).forEach((digits, index) => {
    const { at, text } = addresses[index];
    if (!text.endsWith(digits)) fail(`${at}: ${text} has a wrong letter or digit. Copy the address again.`);
  });
}

// The 40 digits of each address, with the capitals of ERC-55.
function toChecksummed(addresses) {
  // What is hashed are the codes of the letters: 30 to 39 for digits, 61 to 66 for a to f.
  const codesOf = (key) =>
    [..."abcdef"].reduce(
      (codes, letter, i) => codes.replaceAll(`3${letter}`, `6${i + 1}`),
      `3${key.split("").join("3")}`,
    );

  return keccak256(addresses.map(({ key }) => codesOf(key))).map((hash, index) => {
    const { key } = addresses[index];
    const capitals = key.toUpperCase();
    let digits = "";
    for (let place = 0; place < 40; place += 1) digits += (hash[place] > "7" ? capitals : key)[place];
    return digits;
  });
}

// Uniswap's script numbers the accounts in the order of their checksummed text, where 0xB… comes before 0xa….
function assignIndexes(list, at) {
  // Leaving it out here would silently change the index of others.
  const empty = list.find(({ amount }) => amount === 0n);
  if (empty !== undefined) fail(`${at(empty.line)}: Uniswap's tree takes no amount of 0. Remove the line.`);

  const texts = mapInBatches(list.length, (start, end) => toChecksummed(list.slice(start, end)));
  const indexes = new Map(texts.toSorted().map((text, index) => [text, index]));
  list.forEach((reward, n) => {
    reward.index = indexes.get(texts[n]);
  });
}

// What an account has claimed can't be taken back. If its amount falls, the difference is missing for others.
function refuseLowerAmounts(before, rewards) {
  const lower = [...before.byKey.values()].filter(
    ({ key, amount }) => key !== NOBODY && amount > (rewards.byKey.get(key)?.amount ?? 0n),
  );
  if (lower.length === 0) return;

  const found = lower.slice(0, 5).map(({ line, text, key }) => {
    const now = rewards.byKey.get(key);
    if (now === undefined) return `${before.at(line)}: ${text} is missing from the new list.`;
    return `${rewards.at(now.line)}: ${text} has less than in ${before.at(line)}.`;
  });
  if (lower.length > 5) found.push(`The same goes for ${lower.length - 5} more.`);
  fail(
    `${found.join("\n")}\nAmounts are all that an account ever earned, not only this month. If you mean to lower them, say lower=allow.`,
  );
}

// Undefined if the text isn't an address.
function addressOf(text) {
  const lower = text.toLowerCase();
  return /^0x[0-9a-f]{40}$/.test(lower) ? lower.slice(2) : undefined;
}

function refuseAddress(text, at) {
  fail(`${at}: "${text}" isn't an address. Write 0x and 40 digits of 0 to 9 and a to f.`);
}

// Base units: 1.5 with two decimals is 150.
function unitsOf({ whole, fraction }, decimals, cell, at) {
  if (fraction.length <= decimals) return BigInt(whole + fraction.padEnd(decimals, "0"));

  const text = visible(cell);
  if (option("decimals", "") !== "") {
    fail(`${at}: "${text}" has more than ${decimals} decimals, which the token can't pay. Round it to ${decimals}.`);
  }
  return fail(
    `${at}: "${text}" has decimals, but amounts are read as base units. If they are, round this one to a whole number. Only if all amounts are in whole tokens, say how many decimals the token has, such as decimals=18: that multiplies every amount by 10^18.`,
  );
}

// Joins the lists that `getBatch(start, end)` returns for the numbers below `count`.
function mapInBatches(count, getBatch) {
  const results = [];
  for (let start = 0; start < count; start += BATCH) {
    for (const result of getBatch(start, Math.min(count, start + BATCH))) results.push(result);
  }
  return results;
}

function hashLeaves(list, tree) {
  const hash = (encode) => keccak256(list.map(encode));
  if (tree === "standard") return keccak256(hash(({ key, amount }) => key.padStart(64, "0") + word(amount)));
  if (tree === "packed") return hash(({ key, paidTo, amount }) => key + paidTo + word(amount));
  if (tree === "uniswap") return hash(({ index, key, amount }) => word(index) + key + word(amount));
  return hash(({ key, amount }) => key + word(amount));
}

// Hashes `count` pairs of neighbors, from the node at `first` on.
function hashPairs(nodes, first, count) {
  return mapInBatches(count, (start, end) => {
    const pairs = [];
    for (let at = first + 2 * start; at < first + 2 * end; at += 2) pairs.push(pair(nodes[at], nodes[at + 1]));
    return keccak256(pairs);
  });
}

// A complete tree: node i has the children 2i + 1 and 2i + 2, and the lowest leaf comes last.
function standardTree(leaves) {
  const first = leaves.length - 1;
  const tree = leaves.slice(1).fill("").concat(leaves.toReversed());
  for (let end = first; end > 0; end >>= 1) {
    const start = end >> 1;
    hashPairs(tree, 2 * start + 1, end - start).forEach((hash, index) => {
      tree[start + index] = hash;
    });
  }

  const getProof = (place) => {
    const proof = [];
    for (let at = tree.length - 1 - place; at > 0; at = (at - 1) >> 1) proof.push(tree[at % 2 === 1 ? at + 1 : at - 1]);
    return proof;
  };
  return { root: tree[0], getProof };
}

// A tree by layers: neighbors make a node, and one that is left over moves up.
function layeredTree(leaves) {
  const layers = [leaves];
  for (let layer = leaves; layer.length > 1; layers.push(layer)) {
    const leftOver = layer.length % 2 === 1 ? layer.slice(-1) : [];
    layer = hashPairs(layer, 0, layer.length >> 1).concat(leftOver);
  }

  const getProof = (place) =>
    layers.map((layer, depth) => layer[(place >> depth) ^ 1]).filter((hash) => hash !== undefined);
  return { root: layers.at(-1)[0], getProof };
}

function pair(one, other) {
  return one < other ? one + other : other + one;
}

function word(number) {
  return number.toString(16).padStart(64, "0");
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
