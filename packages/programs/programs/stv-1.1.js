// Single transferable vote 1.1: elects several people from ranked ballots, given as a table or as a BLT file.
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
// Where either rule calls for lots, people draw them: the setting "ties" is their outcome.

export default function singleTransferableVote() {
  acceptSettings(["seats", "method", "withdrawn", "ties", "total-line"]);
  const isScottish = choice("method", ["meek", "scottish"]) === "scottish";
  const file = dataFile();
  // Ballots in a BLT file go by number, so a damaged letter in a name changes nothing.
  const text = readText(file, true);
  const election = isBlt(file, text) ? readBlt(file, text) : readBallotTable();
  const seats = wholeNumber(option("seats", election.seats?.toString()), "seats");
  if (seats !== (election.seats ?? seats)) {
    fail(`seats: ${file} says ${election.seats}. Leave the setting out, or change the file's first line.`);
  }

  const everybody = election.names.map((name, id) => ({ id, name, state: "hopeful", keeps: VOTE, votes: 0n }));
  const called = (name) => everybody.find((candidate) => spelling(candidate.name) === spelling(name));
  const withdrawn = new Set(election.withdrawn);
  for (const name of listOf(option("withdrawn", ""))) {
    withdrawn.add(called(name)?.id ?? fail(`withdrawn: nobody on the ballots is called "${name}".`));
  }
  const ties = listOf(option("ties", "")).map(called);
  const all = everybody.filter(({ id }) => !withdrawn.has(id)).sort((a, b) => (a.name < b.name ? -1 : 1));
  if (election.firstLines !== undefined) refuseFalseCandidates(all, election.firstLines);
  const ballots = election.ballots.map(({ count, ranked }) => ({
    count,
    ranked: [...new Set(ranked)].filter((id) => !withdrawn.has(id)).map((id) => everybody[id]),
  }));
  const sum = (list) => list.reduce((total, ballot) => total + ballot.count, 0);
  const valid = ballots.filter(({ count, ranked }) => count > 0 && ranked.length > 0);
  if (!Number.isSafeInteger(sum(ballots))) fail("There are too many ballots.");
  if (valid.length === 0) fail("No ballot names a candidate.");
  if (all.length < 2) fail("An election needs two candidates or more.");
  if (seats < 1 || seats >= all.length)
    fail(`seats: there are ${all.length} candidates, so write 1 to ${all.length - 1}.`);

  const rounds = (isScottish ? countScottish : countMeek)(all, valid, seats, ties);
  return readable({
    method: isScottish
      ? "Single transferable vote, Scottish Local Government Elections Order 2007, 5 decimal places"
      : "Single transferable vote, Reference Meek Rule, 9 decimal places",
    ballots: sum(ballots),
    ...(isScottish && { validBallots: sum(valid) }),
    seats,
    elected: all.filter(({ state }) => state === "elected").map(({ name }) => name),
    rounds,
  });
}

// One line is one ballot, with its choices in the columns 1, 2, 3 and so on. Candidates get their numbers as they appear.
function readBallotTable() {
  const ranks = Array.from({ length: 50 }, (_, index) => String(index + 1));
  const table = readTable([], [...ranks, "ballots"]);
  table.requireColumn("1");
  const choices = ranks.filter((rank) => table.places.has(rank));
  const used = [...table.places.values()];
  const unread = table.head.all.find((name, place) => !used.includes(place) && LOOKS_LIKE_RANK.test(nameKey(name)));
  if (unread !== undefined) {
    fail(
      `${table.head.at}: the column "${unread.trim()}" wouldn't be counted. Name the choices 1, 2, 3 up to 50, and the number of equal ballots "ballots". If it's neither, remove it.`,
    );
  }
  const counts = readCounts(table, "ballots");
  refuseTotalLines(table, choices, counts?.map(BigInt));

  const nameOf = nameRegistry();
  const ids = new Map();
  const firstLines = [];
  const ballots = table.rows.map(({ at, cells }, index) => {
    const ranked = [];
    for (const rank of choices) {
      if (cells[rank] === "") continue;
      const name = nameOf(cells[rank], at);
      if (!ids.has(name)) ids.set(name, firstLines.push(at) - 1);
      ranked.push(ids.get(name));
    }
    return { count: counts?.[index] ?? 1, ranked };
  });
  return { names: [...ids.keys()], firstLines, ballots };
}

const LOOKS_LIKE_RANK =
  /^(?:(?:choice|rank|preference|pref|wahl)[#_.-]?\d+|\d{1,3}(?:st|nd|rd|th|\.)?(?:choice|preference|wahl)?|count|votes|weight)$/;

const NO_CHOICE =
  /^(?:[-._?/]+|#?n\/a|(?:under|over)vote|skipped|blank|none|null|no(?:choice|preference|vote)|abstain|abstention|spoil(?:t|ed)|invalid|enthaltung|ungültig|leer|keine)$/;

// In a table, whatever stands in a cell becomes a candidate: also a dash for "no choice", or two people with the same rank.
function refuseFalseCandidates(candidates, firstLines) {
  const keys = new Set(candidates.map(({ name }) => nameKey(name)));
  const partsOf = (name) => nameKey(name).split(/[;,=/|>]/);
  const unordered = candidates.map(({ name }) => partsOf(name).sort().join());
  for (const [index, { id, name }] of candidates.entries()) {
    const parts = partsOf(name);
    // Forms export a whole ranking as one cell. With commas, it shows when another cell has the same names in another order.
    const isRanking = /[;>]/.test(name) || unordered.lastIndexOf(unordered[index]) !== index;
    if (parts.length > 1 && (isRanking || parts.every((part) => keys.has(part)))) {
      fail(`${firstLines[id]}: "${name}" names several candidates. Give each a column of their own.`);
    }
    if (NO_CHOICE.test(nameKey(name))) {
      const all = candidates.filter((other) => NO_CHOICE.test(nameKey(other.name))).map((other) => other.name);
      fail(
        `${firstLines[id]}: "${name}" would count as a candidate. To skip such cells, say withdrawn="${[...listOf(option("withdrawn", "")), ...all].join("; ")}". If it can be elected, give it a longer name.`,
      );
    }
  }
}

const VOTE = 1_000_000_000n;
const OMEGA = 1_000n;

function countMeek(all, ballots, seats, ties) {
  const those = (state) => all.filter((candidate) => candidate.state === state);
  let quota = 0n;
  const rounds = [];
  const tell = (event) => {
    const votes = Object.fromEntries(
      all.filter(({ state }) => state !== "defeated").map(({ name, votes }) => [name, decimal(votes, 9)]),
    );
    rounds.push({ round: rounds.length + 1, event, quota: decimal(quota, 9), votes });
  };

  while (those("elected").length < seats && those("elected").length + those("hopeful").length > seats) {
    const piles = pilesOf(ballots);
    for (let before; ; ) {
      count(all, piles);
      quota = all.reduce((sum, { votes }) => sum + votes, 0n) / BigInt(seats + 1) + 1n;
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
        const loser = byLot(lowest, ties, LAST_PLACE);
        tell(`${loser.name} defeated`);
        loser.state = "defeated";
        loser.keeps = 0n;
        break;
      }
      before = surplus;
      for (const winner of those("elected")) winner.keeps = up(up(winner.keeps * quota, VOTE) * VOTE, winner.votes);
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
  for (const { count: ballotCount, ranked } of ballots) {
    const path = [];
    for (const candidate of ranked) {
      if (candidate.state === "defeated") continue;
      path.push(candidate);
      if (candidate.state === "hopeful") break;
    }
    const key = path.map(({ id }) => id).join();
    const pile = piles.get(key) ?? { path, ballots: 0n };
    pile.ballots += BigInt(ballotCount);
    piles.set(key, pile);
  }
  return [...piles.values()];
}

function count(candidates, piles) {
  for (const candidate of candidates) candidate.votes = 0n;
  for (const { path, ballots } of piles) {
    let weight = VOTE;
    for (const candidate of path) {
      const kept = up(weight * candidate.keeps, VOTE);
      candidate.votes += kept * ballots;
      weight -= kept;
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
    for (const { count, ranked, value: before } of parcel) {
      const next = ranked.find(({ state }) => state === "hopeful");
      if (next === undefined) continue;
      const value = newValue(before);
      next.votes += value * BigInt(count);
      papers.get(next).push({ count, ranked, value });
    }
  };
  const valid = ballots.reduce((sum, { count }) => sum + BigInt(count), 0n);
  // Rule 46.
  const quota = (valid / BigInt(seats + 1) + 1n) * SCOTTISH_VOTE;

  const stages = [];
  // Rules 49 and 51: the highest or lowest now, then at each earlier stage, then by lot.
  const pick = (candidates, isBefore, tie) => {
    let tied = candidates;
    for (const votes of stages.toReversed()) {
      const first = tied.map((one) => votes.get(one)).reduce((best, next) => (isBefore(next, best) ? next : best));
      tied = tied.filter((one) => votes.get(one) === first);
    }
    return byLot(tied, ties, tie);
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
      quota: decimal(quota, 5),
      votes: Object.fromEntries(counted.map(({ name, votes }) => [name, decimal(votes, 5)])),
      nonTransferable: decimal(
        all.reduce((rest, { votes }) => rest - votes, valid * SCOTTISH_VOTE),
        5,
      ),
    });
    if (vacancies() === 0) return rounds;

    const withSurplus = those("elected").filter(({ votes }) => votes > quota);
    if (withSurplus.length > 0) {
      // Rule 48.
      const from = pick(withSurplus, (a, b) => a > b, LARGEST_SURPLUS);
      transfer(papers.get(from), (value) => ((from.votes - quota) * value) / from.votes);
      from.votes = quota;
      event = `Surplus of ${from.name} transferred`;
    } else {
      // Rule 50. If the others then fill the last seats, rule 52 forbids the transfer.
      const loser = pick(those("hopeful"), (a, b) => a < b, LAST_PLACE);
      loser.state = "defeated";
      if (those("hopeful").length > vacancies()) {
        transfer(papers.get(loser), (value) => value);
        loser.votes = 0n;
      }
      event = `${loser.name} excluded`;
    }
  }
}

const LAST_PLACE = "are tied for the last place. Draw lots, and say who leaves first";
const LARGEST_SURPLUS = "have the same surplus. Draw lots, and say whose is transferred first";

function byLot(tied, ties, tie) {
  if (tied.length === 1) return tied[0];
  const undrawn = tied.filter((candidate) => !ties.includes(candidate));
  if (undrawn.length === 0) return ties.find((candidate) => tied.includes(candidate));
  // The advice keeps the lots that settled earlier ties.
  const names = (list) => list.filter((candidate) => candidate !== undefined).map(({ name }) => name);
  return fail(`${names(tied).join(" and ")} ${tie}: ties="${names([...ties, ...undrawn]).join("; ")}"`);
}

function decimal(votes, places) {
  const digits = String(votes).padStart(places + 1, "0");
  return `${digits.slice(0, -places)}.${digits.slice(-places)}`;
}

function listOf(text) {
  // Quotes are for the shell: whoever copies them into a form means the same.
  return text
    .replace(/^"(.*)"$/, "$1")
    .split(";")
    .map((name) => name.trim())
    .filter((name) => name !== "");
}

// #region is-blt
// A BLT file starts with the numbers of candidates and seats, and a 0 ends its ballots. In the comma-separated variant of
// mggg/scot-elex, the ballots end at "Candidate 1". A table with the column names 1 and 2 is neither.
function isBlt(fileName, text) {
  if (/\.blt$/i.test(fileName)) return true;
  const start = text.replace(/^(?:\s|#.*|\/\*[^*]*\*+(?:[^*/][^*]*\*+)*\/)*/, "");
  if (/^(?!1\s+2\b)\d+[ \t]+\d+[\s,]/.test(start)) return /^[ \t]*0[ \t,]*(?:#.*)?$/m.test(start);
  return /^(?!1,2\b)\d+,\d+,*\s+\d+,/.test(start) && /^"?Candidate 1"?,/m.test(start);
}
// #endregion

// #region blt
// Reads a BLT file. Candidates are numbered from 1 in the file, and from 0 in what this returns.
//
//   3 1            candidates and seats
//   -2             withdrawn candidates, if any
//   40 1 3 0       40 ballots that rank candidate 1, then 3. A dash is a skipped rank
//   0              the end of the ballots
//   "Ada"          one line for each candidate, then the title
//
// Comments start with # or stand between /* and */. In the variant of mggg/scot-elex, commas separate the numbers and there are no zeros.
function readBlt(file, text) {
  const lines = text
    .replace(/"[^"\n]*"|#.*|\/\*[\s\S]*?\*\//g, (found) => (found[0] === "/" ? found.replace(/.+/g, " ") : found))
    .split("\n")
    .map((line, index) => ({ at: `${file}, line ${index + 1}`, text: line.trim() }));
  const numbersOf = (line) => line.text.split("#")[0].match(/\([^)]*\)|[^\s,]+/g) ?? [];
  const firstName = lines.findIndex((line) => /^"?Candidate 1"?,/.test(line.text));
  const zero = lines.findIndex((line) => /^0[\s,]*(?:#|$)/.test(line.text));
  const hasZeros = zero >= 0;
  if (!hasZeros && firstName < 0) fail(`${file}: a line with only 0 has to end the ballots. Is the file complete?`);
  const [head, ...body] = lines
    .slice(0, hasZeros ? zero : firstName)
    .map((line) => ({ at: line.at, numbers: numbersOf(line) }))
    .filter(({ numbers }) => numbers.length > 0);
  if (head?.numbers.length !== 2)
    fail(`${head?.at ?? file}: a BLT file starts with two numbers, candidates and seats.`);
  const [candidates, seats] = head.numbers.map((number) => wholeNumber(number, head.at));
  const candidateOf = (number, at) => {
    if (/^\d+$/.test(number) && Number(number) >= 1 && Number(number) <= candidates) return Number(number) - 1;
    if (number.includes("="))
      fail(`${at}: "${number}" is an equal ranking, which can't be counted. End the ballot before it.`);
    return fail(
      `${at}: "${number}" isn't a candidate. Write one ballot on each line, with numbers from 1 to ${candidates}.`,
    );
  };

  const withdrawn = [];
  const ballots = [];
  for (const { at, numbers } of body) {
    if (ballots.length === 0 && numbers.every((number) => /^-\d+$/.test(number))) {
      withdrawn.push(...numbers.map((number) => candidateOf(number.slice(1), at)));
      continue;
    }
    if (numbers[0][0] === "[") fail(`${at}: options in brackets aren't read. Remove the line, and use settings.`);
    // Some programs write a ballot's ID before its weight, and others in place of it.
    const hasId = numbers[0][0] === "(";
    const [weight, ...ranked] = numbers.slice(hasId ? 1 : 0);
    if (hasId && weight !== "1") fail(`${at}: after a ballot's ID comes its weight. Write 1 there, in every line.`);
    if (hasZeros && ranked.pop() !== "0") fail(`${at}: a ballot has to end with 0.`);
    ballots.push({
      count: wholeNumber(weight, at),
      ranked: ranked.filter((number) => number !== "-").map((number) => candidateOf(number, at)),
    });
  }

  const stray = hasZeros && lines.slice(zero + 1).find((line) => /^\d+(?:[\s,]+\d+)*[\s,]+0[\s,]*$/.test(line.text));
  if (stray) fail(`${stray.at}: this ballot comes after the 0 that ends the ballots. Move that 0 below the last one.`);
  const rest = lines.slice(hasZeros ? zero + 1 : firstName).map((line) => line.text);
  const names = hasZeros
    ? bltNames(rest, candidates)
    : numberedNames(rest, /^"?Candidate (\d+)"?,("(?:[^"]|"")*"|[^,]*)/);
  if (names.length !== candidates || names.some((name) => nameKey(name) === "")) {
    fail(
      `${file}: the ballots have to be followed by the names of ${candidates} candidates, one on each line, and a title.`,
    );
  }
  // Ballots go by number, so two candidates may share a name.
  const keys = names.map(nameKey);
  const isShared = (index) => keys.indexOf(keys[index]) !== keys.lastIndexOf(keys[index]);
  const unique = names.map((name, index) => (isShared(index) ? `${name} (candidate ${index + 1})` : name));
  return { seats, names: unique, withdrawn, ballots };
}

// Councils write names with or without quotes, and often a party after each. Notes may follow the title.
function bltNames(rest, candidates) {
  const lines = rest.filter((line) => /^[^#]*[^#\s,]/.test(line));
  const names = lines.slice(0, candidates);
  // Lines of different shapes may hold several names each, so that the title would be taken for one.
  const shapes = new Set(names.map((line) => (/^"[^"]+"\s+"/.test(line) ? "several" : "one")));
  if (lines.length > candidates && shapes.size === 1) return names.map(bltName);
  const quoted = lines.join(" ").match(/"[^"]*"/g) ?? [];
  if (lines.length <= candidates && quoted.length === candidates + 1) return quoted.slice(0, -1).map(bltName);
  // PrefLib has them in comments.
  return numberedNames(rest, /^# ALTERNATIVE NAME (\d+):(.*)/);
}

// Names that come with their numbers. Empty unless those run from 1 without a gap.
function numberedNames(lines, pattern) {
  const found = lines.map((line) => pattern.exec(line)).filter((match) => match !== null);
  return found.every(([, number], index) => Number(number) === index + 1)
    ? found.map(([, , name]) => bltName(name))
    : [];
}

function bltName(line) {
  // A line that went through a spreadsheet is quoted once more.
  const text = /^"((?:[^"]|"")*)",*$/.exec(line)?.[1].replaceAll('""', '"') ?? line.replace(/,+$/, "");
  const [, quoted] = /^"([^"]*)"(?:[\s,]*"[^"]*")*\s*(?:#.*)?$/.exec(text.trim()) ?? [];
  // Quotes and semicolons would be in the way in the settings "ties" and "withdrawn".
  return (quoted ?? text.replace(/"([^"]*)"/g, "($1)")).replace(/[\s;]+/g, " ").trim();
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
