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
