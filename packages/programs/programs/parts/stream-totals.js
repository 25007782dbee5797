// Words for a total. The short ones are also names, and the vague ones may be groups, so those need more evidence.
const TOTAL_WORDS =
  "(?:grand|sub|sous)?-?total[es]?|totaux|totaal|totalt|(?:gesamt|zwischen|end)summe|summe|(?:ins)?gesamt|(?:gesamt)?ergebnis|gesamtbetrag|razem|celkem|toplam|összesen|yhteensä|итого|всего|合計|合计|总计|總計|小計|小计|합계";
const SHORT_TOTAL_WORDS = "sum|suma|summa|somme|somma|soma|σ|∑";
const VAGUE_TOTAL_WORDS = "all|alle|overall|altogether|zusammen|tutti|todos";

// The most texts to remember as harmless.
const MAX_REMEMBERED = 10000;

// A total that is counted as one more line doubles a sum, or takes part in a draw. So a line that may be one is refused,
// unless the setting total-line=data says that every line counts. The table's first needed column has the names.
//
// Call `see(all, line, value)` for each row, with the number that a total would add up, and then `end(getValue)`.
// `getValue(cells, line)` returns that number again.
function createTotalCheck(table) {
  if (choice("total-line", ["refuse", "data"]) === "data") return { see() {}, end() {} };

  const among = (words) => `(?:^|\\P{L})(?:${words})(?!\\p{L})`;
  const alone = (words) => `^\\P{L}*(?:grand )?(?:${words})\\P{L}*$`;
  const totalAmong = among(`${TOTAL_WORDS}|sum of`);
  const anyAlone = alone(`${TOTAL_WORDS}|${SHORT_TOTAL_WORDS}`);
  const mayBeCalledTotal = createStartTest(TOTAL_WORDS);
  const isTotalWord = createWordTest(alone(TOTAL_WORDS));
  const isCalledTotal = (text) => mayBeCalledTotal(text) && isTotalWord(text);
  const mentionsTotal = createWordTest(`${anyAlone}|${totalAmong}`);

  const [namePlace] = table.places;
  const earlierSums = new Set();
  let [sum, lowest, highest, addends] = [0n, 0n, 0n, 0];
  let [last, lastLine, lastValue] = [[], 0, 0n];

  function refuse(all, line) {
    const shown = all.filter((cell) => cell.trim() !== "").join(", ");
    fail(
      `${table.at(line)}: "${shown}" looks like a total of other lines. Remove it. If it's data, say total-line=data.`,
    );
  }

  function see(all, line, value = 0n) {
    last = all;
    lastLine = line;
    lastValue = value;

    // Any line that is called Total, in the first column or in place of a name.
    if (isCalledTotal(all[0]) || (namePlace > 0 && isCalledTotal(all[namePlace]))) refuse(all, line);
    if (value === 0n) return;

    // Any line that mentions a total, and equals the lines right above it.
    if (earlierSums.has(sum - value) && all.some(mentionsTotal)) refuse(all, line);
    earlierSums.add(sum);
    sum += value;
    addends += 1;
    if (value < lowest) lowest = value;
    if (value > highest) highest = value;
  }

  function end(getValue) {
    // Any line that mentions a total, and equals all others. The table is only read again if a number is large enough.
    if (sum !== 0n && 2n * lowest <= sum && sum <= 2n * highest) {
      forEachRow(table, (cells, line, all) => {
        if (2n * (getValue(cells, line) ?? 0n) === sum && all.some(mentionsTotal)) refuse(all, line);
      });
    }

    // The last line, on less evidence. But beside a name, a round sum such as 1, 1, 1, 3 is more likely chance.
    const says = (pattern, texts) => texts.some(createWordTest(pattern));
    const isSum = lastValue !== 0n && 2n * lastValue === sum;
    const isNoChance = addends > 3 && /[1-9]\d+[1-9]/.test(String(lastValue));
    const isLarge = 3n * lastValue >= sum;
    if (
      says(anyAlone, last) ||
      (isLarge && says(totalAmong, [last[0], last[namePlace]])) ||
      (isSum && (isNoChance || says(among(VAGUE_TOTAL_WORDS), last)))
    ) {
      refuse(last, lastLine);
    }
  }

  return { see, end };
}

// Makes a function that says whether a text's spelling matches a pattern of words.
function createWordTest(source) {
  const pattern = new RegExp(source, "u");
  const harmless = new Set();
  return (text) => {
    const isNumber = !Number.isNaN(+text);
    if (isNumber || harmless.has(text)) return false;
    if (pattern.test(spelling(text))) return true;

    if (harmless.size < MAX_REMEMBERED) harmless.add(text);
    return false;
  };
}

// A shortcut that saves work: a text can't be one of the words if it starts with three letters that none of them has.
function createStartTest(words) {
  const known = new Map();
  return (text) => {
    const start = text.slice(0, 3);
    const earlier = known.get(start);
    if (earlier !== undefined) return earlier;

    const isPossible = !/^[a-z]{3}$/i.test(start) || words.includes(start.toLowerCase());
    if (known.size < MAX_REMEMBERED) known.set(start, isPossible);
    return isPossible;
  };
}
