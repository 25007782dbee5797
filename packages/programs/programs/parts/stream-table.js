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
