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
