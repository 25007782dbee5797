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
