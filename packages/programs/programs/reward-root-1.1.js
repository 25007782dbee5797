// Reward root 1.1: turns a list of rewards into the Merkle root by which a contract pays them.
//
// The result has 64 bytes: the root, and the sum of all amounts. The tree is that of OpenZeppelin's StandardMerkleTree with leaves of
// the types address and uint256. With tree=packed it is the one that merkletreejs makes with `sort: true`: leaves are account,
// beneficiary and amount, one after the other. The order of the list changes nothing.
//
// Amounts are all that an account ever earned. With previous=FILE, the list is compared with the one before, and an amount that fell or
// vanished is refused unless lower=allow. The comparison doesn't change the root.

export default function rewardRoot() {
  acceptSettings(["decimals", "twice", "tree", "for", "previous", "lower", "decimal"]);
  const decimals = wholeNumber(option("decimals", "0"), "decimals");
  if (decimals > 77) fail("decimals: write how many decimal places the token has, usually 18 or 6.");
  const isPacked = choice("tree", ["standard", "packed"]) === "packed";
  const mayFall = choice("lower", ["refuse", "allow"]) === "allow";
  const wanted = visible(option("for", "")).toLowerCase();
  const previous = option("previous", "");
  const files = quorate.files.names();
  if (previous === "" ? files.length === 2 : !files.includes(previous) || files.length !== 2) {
    fail(
      `To compare two lists, give both files and name the older one: previous=FILE. There is ${files.join(" and ")}.`,
    );
  }

  const lines = readLines(dataFile(previous), decimals);
  for (const { at, key, paidTo } of lines) {
    if (key === NOBODY || paidTo === NOBODY) {
      fail(`${at}: nobody owns the zero address, so its reward would be lost. Correct or remove the line.`);
    }
    if (!isPacked && paidTo !== key) {
      fail(
        `${at}: the standard tree pays the account, not its beneficiary. To pay the beneficiary, write that address as the account. Only if your contract takes packed leaves, say tree=packed.`,
      );
    }
  }
  requireCheckedLetters(lines.flatMap(({ addresses }) => addresses));
  const rewards = byAccount(lines, isPacked);
  if (previous !== "" && !mayFall) refuseLowerAmounts(byAccount(readLines(previous, decimals), false), rewards);
  const list = [...rewards.values()];
  const total = list.reduce((sum, { amount }) => sum + amount, 0n);
  if (total >> 256n !== 0n) fail("The sum of all amounts is too large for a contract.");

  const leaves = isPacked
    ? keccak256(list.map(({ key, paidTo, amount }) => key + paidTo + word(amount)))
    : keccak256(keccak256(list.map(({ key, amount }) => key.padStart(64, "0") + word(amount))));
  const { root, proofOf } = (isPacked ? layeredTree : standardTree)([...leaves].sort());
  if (wanted !== "") {
    const key = addressOf(wanted, "for");
    const index = list.findIndex((reward) => reward.key === key);
    const proof = index < 0 ? [] : proofOf(leaves[index]).map((hash) => `0x${hash}`);
    return readable({ account: wanted, amount: `${list[index]?.amount ?? 0}`, proof, root: `0x${root}` });
  }
  console.log(`${list.length} accounts, ${total} in all, root 0x${root}`);
  return Uint8Array.from((root + word(total)).match(/../g), (byte) => Number.parseInt(byte, 16));
}

const NOBODY = "0".repeat(40);

function readLines(file, decimals) {
  const table = readTable(["account", "amount"], ["beneficiary"], file);
  const amounts = readDecimals(table, "amount");
  return table.rows.map(({ at, cells }, index) => {
    const addresses = (cells.beneficiary ? [cells.account, cells.beneficiary] : [cells.account]).map((cell) => {
      const account = visible(cell);
      return { at, account, key: addressOf(account, at) };
    });
    const { account, key } = addresses[0];
    return { at, account, key, paidTo: addresses.at(-1).key, addresses, amount: unitsOf(amounts[index], decimals) };
  });
}

function byAccount(lines, isPacked) {
  const mayRepeat = choice("twice", ["refuse", "add"]) === "add";
  const rewards = new Map();
  for (const line of lines) {
    const { at, account, key, paidTo, amount } = line;
    const known = rewards.get(key);
    if (known !== undefined && !mayRepeat) {
      fail(`${at}: ${account} is there twice, first in ${known.at}. Remove one, or add them up with twice=add.`);
    }
    if (isPacked && known !== undefined && known.paidTo !== paidTo) {
      fail(`${at}: ${account} has another beneficiary in ${known.at}.`);
    }
    rewards.set(key, known === undefined ? line : { ...known, amount: known.amount + amount });
  }
  return rewards;
}

// What an account has claimed can't be taken back. If its amount falls, the difference is missing for others.
function refuseLowerAmounts(before, rewards) {
  const lower = [...before.values()].filter(
    ({ key, amount }) => key !== NOBODY && amount > (rewards.get(key)?.amount ?? 0n),
  );
  if (lower.length === 0) return;
  const found = lower.slice(0, 5).map(({ at, account, key }) => {
    const now = rewards.get(key);
    return now ? `${now.at}: ${account} has less than in ${at}.` : `${at}: ${account} is missing from the new list.`;
  });
  if (lower.length > 5) found.push(`The same goes for ${lower.length - 5} more.`);
  fail(
    `${found.join("\n")}\nAmounts are all that an account ever earned, not only this month. If you mean to lower them, say lower=allow.`,
  );
}

function addressOf(text, at) {
  if (!/^0x[0-9a-f]{40}$/i.test(text))
    fail(`${at}: "${text}" isn't an address. Write 0x and 40 digits of 0 to 9 and a to f.`);
  return text.slice(2).toLowerCase();
}

// Base units: 1.5 with two decimals is 150.
function unitsOf({ at, text, whole, fraction }, decimals) {
  if (fraction.length <= decimals) return BigInt(whole + fraction.padEnd(decimals, "0"));
  if (option("decimals", "") !== "") {
    fail(`${at}: "${text}" has more than ${decimals} decimals, which the token can't pay. Round it to ${decimals}.`);
  }
  return fail(
    `${at}: "${text}" has decimals, but amounts are read as base units. If they are, round this one to a whole number. Only if all amounts are in whole tokens, say how many decimals the token has, such as decimals=18: that multiplies every amount by 10^18.`,
  );
}

// An address with capital letters has a checksum in them (ERC-55): it shows a wrong digit.
function requireCheckedLetters(list) {
  const checked = list.filter(({ account }) => /[A-F]/.test(account) && /[a-f]/.test(account.slice(2)));
  if (checked.length === 0) return;
  // What is hashed are the codes of the letters: 30 to 39 for digits, 61 to 66 for a to f.
  const codesOf = (key) =>
    [..."abcdef"].reduce((codes, letter, i) => codes.replaceAll(`3${letter}`, `6${i + 1}`), `3${[...key].join("3")}`);
  keccak256(checked.map(({ key }) => codesOf(key))).forEach((hash, index) => {
    const { at, account, key } = checked[index];
    const right = key.replace(/[a-f]/g, (letter, place) => (hash[place] > "7" ? letter.toUpperCase() : letter));
    if (account.slice(2) !== right) fail(`${at}: ${account} has a wrong letter or digit. Copy the address again.`);
  });
}

// A complete tree: node i has the children 2i + 1 and 2i + 2, and the lowest leaf comes last.
function standardTree(leaves) {
  const first = leaves.length - 1;
  const tree = [...Array(first), ...leaves.toReversed()];
  for (let end = first; end > 0; end >>= 1) {
    const start = end >> 1;
    const pairs = tree.slice(start, end).map((_, index) => {
      const child = 2 * (start + index) + 1;
      return pair(tree[child], tree[child + 1]);
    });
    tree.splice(start, pairs.length, ...keccak256(pairs));
  }
  const proofOf = (leaf) => {
    const proof = [];
    for (let at = tree.lastIndexOf(leaf); at > 0; at = (at - 1) >> 1) proof.push(tree[at % 2 === 1 ? at + 1 : at - 1]);
    return proof;
  };
  return { root: tree[0], proofOf };
}

// A tree by layers: neighbours make a node, and one that is left over moves up.
function layeredTree(leaves) {
  const layers = [leaves];
  for (let layer = leaves; layer.length > 1; layers.push(layer)) {
    const pairs = [];
    for (let at = 1; at < layer.length; at += 2) pairs.push(pair(layer[at - 1], layer[at]));
    layer = [...keccak256(pairs), ...(layer.length % 2 === 1 ? layer.slice(-1) : [])];
  }
  const proofOf = (leaf) => {
    const at = leaves.indexOf(leaf);
    return layers.map((layer, depth) => layer[(at >> depth) ^ 1]).filter((hash) => hash !== undefined);
  };
  return { root: layers.at(-1)[0], proofOf };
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

// #region keccak
// How far each lane is turned, and where it goes, in the order of the moves.
const KECCAK_TURNS = [1, 3, 6, 10, 15, 21, 28, 36, 45, 55, 2, 14, 27, 41, 56, 8, 25, 43, 62, 18, 39, 61, 20, 44];
const KECCAK_MOVES = [10, 7, 11, 17, 18, 3, 5, 16, 8, 21, 24, 4, 15, 23, 19, 13, 12, 2, 20, 14, 22, 9, 6, 1];

// Keccak-256 of many messages, as Ethereum uses it. All are hex of one length, at most 135 bytes. They are hashed at once, side by side:
// an integer holds the same 64 bits of each. So one step of this program works for all of them.
function keccak256(messages) {
  const most = 2048;
  if (messages.length > most) return [...keccak256(messages.slice(0, most)), ...keccak256(messages.slice(most))];
  const each = BigInt(`0x${"0000000000000001".repeat(messages.length)}`);
  const lowBits = Array.from({ length: 65 }, (_, count) => each * ((1n << BigInt(count)) - 1n));
  const highBits = lowBits.map((low) => low ^ lowBits[64]);
  const turn = (lanes, by) => ((lanes << BigInt(by)) & highBits[by]) | ((lanes >> BigInt(64 - by)) & lowBits[by]);
  const swapBytes = (lanes) =>
    [0x00ff00ff00ff00ffn, 0x0000ffff0000ffffn, 0x00000000ffffffffn].reduce((left, bits, index) => {
      const by = 8n << BigInt(index);
      return ((left & (each * bits)) << by) | ((left >> by) & (each * bits));
    }, lanes);

  const size = messages[0].length;
  const state = Array.from({ length: 25 }, (_, lane) => {
    const at = 16 * lane;
    if (at >= size) return 0n;
    const parts = messages.map((text) => text.slice(at, at + 16));
    const zeros = "0".repeat(Math.max(0, at + 16 - size));
    return swapBytes(BigInt(`0x${parts.join(zeros)}${zeros}`));
  });
  state[size >> 4] ^= each << BigInt(4 * (size % 16));
  state[16] ^= each << 63n;

  let bits = 1;
  for (let round = 0; round < 24; round += 1) {
    const sums = [0, 1, 2, 3, 4].map((x) => state[x] ^ state[x + 5] ^ state[x + 10] ^ state[x + 15] ^ state[x + 20]);
    for (let x = 0; x < 5; x += 1) {
      const change = sums[(x + 4) % 5] ^ turn(sums[(x + 1) % 5], 1);
      for (let lane = x; lane < 25; lane += 5) state[lane] ^= change;
    }
    let moved = state[1];
    KECCAK_MOVES.forEach((to, index) => {
      [moved, state[to]] = [state[to], turn(moved, KECCAK_TURNS[index])];
    });
    for (let y = 0; y < 25; y += 5) {
      const row = state.slice(y, y + 5);
      for (let x = 0; x < 5; x += 1) {
        const next = row[(x + 2) % 5];
        state[y + x] = row[x] ^ next ^ (row[(x + 1) % 5] & next);
      }
    }
    let constant = 0n;
    for (let power = 1; power <= 64; power *= 2) {
      if (bits & 1) constant |= 1n << BigInt(power - 1);
      bits = (bits << 1) ^ ((bits >> 7) * 0x171);
    }
    state[0] ^= each * constant;
  }
  const hashes = state.slice(0, 4).map((lanes) =>
    swapBytes(lanes)
      .toString(16)
      .padStart(16 * messages.length, "0"),
  );
  return messages.map((_, index) => hashes.map((lanes) => lanes.slice(16 * index, 16 * index + 16)).join(""));
}
// #endregion
