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
