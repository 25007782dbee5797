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
