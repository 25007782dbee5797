// Single transferable vote 1.2: elects people from ranked ballots. Its settings fix the candidates and every rule, so no ballot can stop it.
//
// method=meek is the Reference Meek Rule: https://prfound.org/resources/reference/reference-meek-rule/
// Whoever has more votes than the quota is elected and keeps only the share that the quota needs: the rest of each of those ballots goes
// to its next choice. When nobody new reaches the quota, the last one is defeated and the ballots go on. Votes have 9 decimal places.
// Shares of votes are rounded up, the quota is rounded down and one billionth is added. Counting goes on until less than a millionth of
// a vote is left to pass on.
//
// method=scottish follows rules 45 to 52 of the Scottish Local Government Elections Order 2007, the weighted inclusive Gregory method.
// The quota is a whole number and never changes. Each stage transfers the largest surplus or, if there is none, excludes the lowest
// candidate. The value of a transferred ballot is cut off after 5 decimal places. A tie is decided by the most recent stage at which the
// candidates differed.
//
// Where either rule calls for lots, the setting "ties" is their outcome: the first name leaves first, or has their surplus transferred
// first. Candidates who aren't in it follow, in the order of the setting "candidates".
//
// A ballot is read from its first choice on, by default as RCTab usually does:
// - Text that isn't a candidate is passed over, like a write-in who is defeated first. So are withdrawn and repeated candidates.
// - The ballot ends at a rank that several candidates share.
// - It also ends where it skips more than one rank in a row.
// A ballot without a candidate before its end is invalid. Without a valid ballot, nobody is elected.
//
// The result counts the ballots of each kind. It adds up their weights only with weighted-ballots=public, since the weight of the only
// blank ballot would identify its voter.

const VOTE = 1_000_000_000n;

export default function singleTransferableVote() {
  acceptSettings([
    "candidates",
    "seats",
    "ties",
    "method",
    "withdrawn",
    "equal-ranks",
    "skipped-ranks",
    "other-text",
    "weighted-ballots",
  ]);
  const rules = readElection(Object.fromEntries(quorate.args.map((arg) => arg.split(/=(.*)/s, 2))));
  if (typeof rules === "string") fail(rules);
  const { seats, isScottish } = rules;

  const everybody = rules.candidates.map((name, id) => ({ id, name, state: "hopeful", keeps: VOTE, votes: 0n }));
  const all = everybody.filter(({ id }) => !rules.withdrawn.includes(id)).sort((a, b) => (a.name < b.name ? -1 : 1));
  const ties = rules.ties.map((id) => everybody[id]);

  const standing = new Map(all.map((candidate) => [candidate.name, candidate]));
  const { piles, isWeighted } = readBallots(rules.candidates);
  const ballots = piles.map(({ choices, ...size }) => ({ ...size, ...applyRules(choices, standing, rules) }));
  const valid = ballots.filter(({ weight, ranked }) => weight > 0n && ranked.length > 0);
  const rounds = valid.length === 0 ? [] : (isScottish ? countScottish : countMeek)(all, valid, seats, ties);

  const isPublic = choice("weighted-ballots", ["hidden", "public"]) === "public";
  const sum = (list) =>
    isPublic ? Number(decimal(sumWeights(list), 9)) : list.reduce((count, { lines }) => count + lines, 0);
  const kinds = ["blank", "invalid", "otherText", "equalRanks", "skippedRanks", "repeatedCandidate"];
  return readable({
    method: isScottish
      ? "Single transferable vote, Scottish Local Government Elections Order 2007, 5 decimal places"
      : "Single transferable vote, Reference Meek Rule, 9 decimal places",
    ...(isWeighted && { weights: isPublic ? "summed" : "hidden" }),
    // Each ballot is valid, blank or invalid. The other kinds overlap with these.
    ballots: sum(ballots),
    validBallots: sum(ballots.filter(({ ranked }) => ranked.length > 0)),
    kinds: Object.fromEntries(kinds.map((kind) => [kind, sum(ballots.filter((ballot) => ballot[kind]))])),
    seats,
    elected: all.filter(({ state }) => state === "elected").map(({ name }) => name),
    rounds,
  });
}

// One line is one ballot, with its choices in the columns 1, 2, 3 and so on. Equal ballots become one, with their total weight.
function readBallots(candidates) {
  const file = dataFile();
  const bytes = quorate.files.bytes(file);
  const readChoice = createChoiceReader(candidates);
  const piles = new Map();

  let columns;
  forEachLine({ file, bytes, ...findDialect(file, bytes) }, (cells, line) => {
    if (cells.length === 1 && cells[0].trim() === "") return;
    if (columns === undefined) {
      columns = findColumns(cells, `${file}, line ${line}`);
      return;
    }

    if (cells.length > columns.count) fail(`${file}, line ${line}: there are more cells than columns.`);
    const weight = columns.weight < 0 ? VOTE : readWeight(cells[columns.weight] ?? "", `${file}, line ${line}`);
    const choices = columns.ranks.map((place) => readChoice(cells[place] ?? ""));

    const key = choices.join(";");
    const pile = piles.get(key) ?? { weight: 0n, lines: 0, choices };
    pile.weight += weight;
    pile.lines += 1;
    piles.set(key, pile);
  });

  if (columns === undefined) fail(`${file} needs a line with the names of its columns.`);
  return { piles: [...piles.values()], isWeighted: columns.weight >= 0 };
}

function findColumns(cells, at) {
  const keys = cells.map(nameKey);
  const weight = keys.indexOf("ballots");
  const ranks = Array.from({ length: keys.length - (weight < 0 ? 0 : 1) }, (_, n) => keys.indexOf(String(n + 1)));
  if (ranks.length === 0 || ranks.includes(-1)) {
    fail(`${at}: name the choices 1, 2, 3 and so on, and the weight "ballots". Remove all other columns.`);
  }
  return { count: keys.length, weight, ranks };
}

// In billionths. Further decimal places are cut off.
function readWeight(cell, at) {
  const [, whole, fraction = ""] = /^(\d{1,15})(?:\.(\d+))?$/.exec(cell.trim()) ?? [];
  if (whole === undefined) fail(`${at}: "${cell}" isn't a weight. Write it like 2 or 176.3.`);
  return BigInt(whole + fraction.slice(0, 9).padEnd(9, "0"));
}

// Returns the candidates for whom a ballot counts, and its kinds.
function applyRules(allChoices, standing, { maxSkipped, endsAtEqual, endsAtOther }) {
  const choices = allChoices.slice(0, allChoices.findLastIndex((choice) => choice !== "") + 1);

  const ranked = new Set();
  let skipped = 0;
  for (const choice of choices) {
    skipped = choice === "" ? skipped + 1 : 0;
    const isEnd = (choice === MARKS.equal && endsAtEqual) || (choice === MARKS.other && endsAtOther);
    if (isEnd || skipped > maxSkipped) break;
    if (standing.has(choice)) ranked.add(standing.get(choice));
  }

  const names = choices.filter((choice) => choice !== "" && choice !== MARKS.equal && choice !== MARKS.other);
  return {
    ranked: [...ranked],
    blank: choices.length === 0,
    invalid: choices.length > 0 && ranked.size === 0,
    otherText: choices.includes(MARKS.other),
    equalRanks: choices.includes(MARKS.equal),
    skippedRanks: choices.includes(""),
    repeatedCandidate: new Set(names).size < names.length,
  };
}

function sumWeights(ballots) {
  return ballots.reduce((sum, { weight }) => sum + weight, 0n);
}

const OMEGA = 1_000n;

function countMeek(all, ballots, seats, ties) {
  const those = (state) => all.filter((candidate) => candidate.state === state);
  let quota = 0n;
  const rounds = [];
  const tell = (event, tied = []) => {
    const votes = Object.fromEntries(
      all.filter(({ state }) => state !== "defeated").map(({ name, votes }) => [name, decimal(votes, 9)]),
    );
    rounds.push({ round: rounds.length + 1, event, ...describeTie(tied), quota: decimal(quota, 9), votes });
  };

  const tally = (piles) => {
    count(all, piles);
    quota = all.reduce((sum, { votes }) => sum + votes, 0n) / BigInt(seats + 1) + 1n;
  };

  // Withdrawals can leave no contest.
  if (all.length === seats) tally(pilesOf(ballots));

  while (those("elected").length < seats && those("elected").length + those("hopeful").length > seats) {
    const piles = pilesOf(ballots);
    for (let before; ; ) {
      tally(piles);
      const winners = those("hopeful").filter(({ votes }) => votes >= quota);
      if (winners.length > 0) {
        for (const winner of winners) winner.state = "elected";
        tell(`${winners.map(({ name }) => name).join(", ")} elected`);
        break;
      }
      const surplus = those("elected").reduce((sum, { votes }) => sum + votes - quota, 0n);
      if (surplus < OMEGA || (before !== undefined && surplus >= before)) {
        // Whoever is within the surplus of the lowest could still be the lowest.
        const margin = surplus > 0n ? surplus : 0n;
        const hopeful = those("hopeful");
        const lowest = hopeful.filter(({ votes }) => hopeful.every((other) => votes <= other.votes + margin));
        const loser = byLot(lowest, ties);
        tell(`${loser.name} defeated`, lowest);
        loser.state = "defeated";
        loser.keeps = 0n;
        break;
      }
      before = surplus;
      for (const winner of those("elected")) {
        // With weights of a few billionths, rounding can leave a winner below the quota. Nobody keeps more than all.
        const keeps = winner.votes === 0n ? VOTE : up(up(winner.keeps * quota, VOTE) * VOTE, winner.votes);
        winner.keeps = keeps < VOTE ? keeps : VOTE;
      }
    }
  }
  // No more are left than there are seats.
  if (those("elected").length < seats) {
    const last = those("hopeful");
    for (const candidate of last) candidate.state = "elected";
    tell(`${last.map(({ name }) => name).join(", ")} elected to the last seats`);
  }
  return rounds;
}

// Ballots that are counted alike until somebody's state changes: by the elected ones on them down to the first who keeps all.
function pilesOf(ballots) {
  const piles = new Map();
  for (const { weight, ranked } of ballots) {
    const path = [];
    for (const candidate of ranked) {
      if (candidate.state === "defeated") continue;
      path.push(candidate);
      if (candidate.state === "hopeful") break;
    }
    const key = path.map(({ id }) => id).join();
    const pile = piles.get(key) ?? { path, weight: 0n };
    pile.weight += weight;
    piles.set(key, pile);
  }
  return [...piles.values()];
}

function count(candidates, piles) {
  for (const candidate of candidates) candidate.votes = 0n;
  for (const { path, weight } of piles) {
    let share = VOTE;
    for (const candidate of path) {
      const kept = up(share * candidate.keeps, VOTE);
      candidate.votes += (kept * weight) / VOTE;
      share -= kept;
    }
  }
}

function up(dividend, divisor) {
  return (dividend + divisor - 1n) / divisor;
}

const SCOTTISH_VOTE = 100_000n;

function countScottish(all, ballots, seats, ties) {
  const those = (state) => all.filter((candidate) => candidate.state === state);
  const papers = new Map(all.map((candidate) => [candidate, []]));
  // Hands ballots to their next continuing candidate. Without one, they are non-transferable.
  const transfer = (parcel, newValue) => {
    for (const { weight, ranked, value: before } of parcel) {
      const next = ranked.find(({ state }) => state === "hopeful");
      if (next === undefined) continue;
      const value = newValue(before);
      next.votes += (value * weight) / VOTE;
      papers.get(next).push({ weight, ranked, value });
    }
  };
  const valid = sumWeights(ballots);
  // Rule 46.
  const quota = (valid / (BigInt(seats + 1) * VOTE) + 1n) * SCOTTISH_VOTE;

  const stages = [];
  let tied = [];
  // Rules 49 and 51: the highest or lowest now, then at each earlier stage, then by lot.
  const pick = (candidates, isBefore) => {
    tied = candidates;
    for (const votes of stages.toReversed()) {
      const first = tied.map((one) => votes.get(one)).reduce((best, next) => (isBefore(next, best) ? next : best));
      tied = tied.filter((one) => votes.get(one) === first);
    }
    return byLot(tied, ties);
  };

  const rounds = [];
  const vacancies = () => seats - those("elected").length;
  const elect = (winners, how) => {
    for (const winner of winners) winner.state = "elected";
    return winners.length === 0 ? [] : [`${winners.map(({ name }) => name).join(", ")} ${how}`];
  };
  let event = "First preferences";
  transfer(ballots, () => SCOTTISH_VOTE);
  for (;;) {
    // Rules 47 and 52.
    const events = [
      event,
      ...elect(
        those("hopeful").filter(({ votes }) => votes >= quota),
        "elected",
      ),
    ];
    if (those("hopeful").length === vacancies()) events.push(...elect(those("hopeful"), "elected to the last seats"));
    stages.push(new Map(all.map((candidate) => [candidate, candidate.votes])));
    const counted = all.filter(({ state, votes }) => state !== "defeated" || votes > 0n);
    rounds.push({
      round: stages.length,
      event: events.join("; "),
      ...describeTie(tied),
      quota: decimal(quota, 5),
      votes: Object.fromEntries(counted.map(({ name, votes }) => [name, decimal(votes, 5)])),
      nonTransferable: decimal(
        all.reduce((rest, { votes }) => rest - votes, (valid * SCOTTISH_VOTE) / VOTE),
        5,
      ),
    });
    if (vacancies() === 0) return rounds;

    const withSurplus = those("elected").filter(({ votes }) => votes > quota);
    if (withSurplus.length > 0) {
      // Rule 48.
      const from = pick(withSurplus, (a, b) => a > b);
      transfer(papers.get(from), (value) => ((from.votes - quota) * value) / from.votes);
      from.votes = quota;
      event = `Surplus of ${from.name} transferred`;
    } else {
      // Rule 50. If the others then fill the last seats, rule 52 forbids the transfer.
      const loser = pick(those("hopeful"), (a, b) => a < b);
      loser.state = "defeated";
      if (those("hopeful").length > vacancies()) {
        transfer(papers.get(loser), (value) => value);
        loser.votes = 0n;
      }
      event = `${loser.name} excluded`;
    }
  }
}

function byLot(tied, ties) {
  return ties.find((candidate) => tied.includes(candidate));
}

// A round names the candidates between whom the lot decided.
function describeTie(tied) {
  return tied.length > 1 ? { tied: tied.map(({ name }) => name) } : {};
}

function decimal(votes, places) {
  const digits = String(votes).padStart(places + 1, "0");
  return `${digits.slice(0, -places)}.${digits.slice(-places)}`;
}

// #region election
// What a cell can say instead of a name. The last two are also RCTab's words.
const MARKS = { other: "(other text)", blank: "(blank)", equal: "overvote", skipped: "undervote" };

// Reads an election's rules from its settings. Returns a message instead if they're wrong, whatever the ballots will be.
function readElection(settings) {
  const get = (name, otherwise) => settings[name]?.trim().toLowerCase() || otherwise;
  const candidates = splitNames(settings.candidates);
  const keys = candidates.map(nameKey);

  const reserved = ["", ...Object.values(MARKS).map(nameKey)];
  const unusable = candidates.find((_, id) => reserved.includes(keys[id]));
  if (unusable !== undefined) return `"${unusable}" can't be a candidate's name. Give them another one.`;
  const twin = candidates.find((_, id) => keys.indexOf(keys[id]) !== id);
  if (twin !== undefined) return `Two candidates are called "${twin}". Add a word or number that tells them apart.`;

  const [withdrawn, ties] = [splitNames(settings.withdrawn), splitNames(settings.ties)];
  const toId = (name) => keys.indexOf(nameKey(name));
  const stranger = [...withdrawn, ...ties].find((name) => toId(name) < 0);
  if (stranger !== undefined) {
    const place = withdrawn.includes(stranger) ? "is withdrawn" : "is in the order for ties";
    return `"${stranger}" ${place}, but isn't a candidate. Check the spelling.`;
  }

  const standing = candidates.length - new Set(withdrawn.map(toId)).size;
  const seats = /^\d+$/.test(get("seats", "")) ? Number(get("seats")) : 0;
  if (candidates.length < 2) return "An election needs two candidates or more, with semicolons between them.";
  if (seats < 1 || seats >= candidates.length)
    return `With ${candidates.length} candidates, you can elect 1 to ${candidates.length - 1}.`;
  if (standing < seats) return `After the withdrawals, too few candidates are left to elect ${seats}.`;

  const skips = get("skipped-ranks", "1");
  if (!/^(?:\d{1,3}|unlimited)$/.test(skips)) return "skipped-ranks: write a number or unlimited.";

  const words = {
    method: ["meek", "scottish"],
    "equal-ranks": ["end", "skip"],
    "other-text": ["skip", "end"],
    "weighted-ballots": ["hidden", "public"],
  };
  const wrong = Object.keys(words).find((name) => !words[name].includes(get(name, words[name][0])));
  if (wrong !== undefined) return `${wrong}: write ${words[wrong].join(" or ")}.`;

  return {
    candidates,
    seats,
    withdrawn: withdrawn.map(toId),
    ties: [...new Set([...ties.map(toId), ...candidates.keys()])],
    isScottish: get("method") === "scottish",
    maxSkipped: skips === "unlimited" ? Number.POSITIVE_INFINITY : Number(skips),
    endsAtEqual: get("equal-ranks") !== "skip",
    endsAtOther: get("other-text") === "end",
  };
}

function splitNames(text = "") {
  // Quotes around the whole list are for the shell: whoever copies them into a form means the same.
  return text
    .replace(/^\s*"([^"]*)"\s*$/, "$1")
    .split(";")
    .map((name) => name.replace(/\s+/g, " ").trim())
    .filter((name) => name !== "");
}

// Makes a function that returns what a cell says: a candidate's name as it's listed, a mark, or "" for a skipped rank.
function createChoiceReader(candidates) {
  const names = new Map(candidates.map((name) => [nameKey(name), name]));
  const marks = new Map([
    ["", ""],
    [MARKS.blank, ""],
    [MARKS.skipped, ""],
    [MARKS.equal, MARKS.equal],
  ]);

  const read = (cell) => {
    const key = nameKey(cell);
    const known = names.get(key) ?? marks.get(key);
    if (known !== undefined) return known;

    const named = (separator) => new Set(key.split(separator).filter((part) => names.has(part))).size;
    return named(/[;|=]/) > 1 || named(",") > 1 ? MARKS.equal : MARKS.other;
  };

  const cache = new Map();
  return (cell) => cache.get(cell) ?? cache.set(cell, read(cell)).get(cell);
}
// #endregion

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
