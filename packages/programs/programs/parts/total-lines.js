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
