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
