// Amounts are whole numbers of a unit so small that 1 has 18 decimal places. Nothing is computed with floating point.
const ONE = 10n ** 18n;

function amountOf({ whole, fraction, isNegative }, where) {
  if (fraction.length > 18) fail(`${where}: a number can have up to 18 decimal places. Round it.`);
  const value = BigInt(whole + fraction.padEnd(18, "0"));
  return isNegative ? -value : value;
}

// The amounts of a column, one for each row. An empty cell gives undefined.
function readAmounts(table, column, mayBeNegative = false) {
  return readDecimals(table, column, mayBeNegative).map((number) => number && amountOf(number, number.at));
}

// An amount in a setting. A sum of money comes with its `places`: with two of them, 1.250 isn't a way to write 1.25.
function settingAmount({ isCommaSeparated }, name, text, places = 18) {
  const readings = readingsOf(visible(text));
  const { either, point, comma } = readings;
  if (!(point && comma)) {
    return amountOf(
      either ?? point ?? comma ?? fail(`${name}: "${text}" isn't an amount. Write it like 1250.50.`),
      name,
    );
  }
  const usual = isCommaSeparated && /\.\d\d[1-9]$/.test(text) ? "point" : "";
  const reading = readings[choice("decimal", ["point", "comma"], usual)];
  if (reading !== undefined && reading.fraction.length <= places) return amountOf(reading, name);
  const [small, large] = point.fraction === "" ? [comma, point] : [point, comma];
  const decimal = `${small.whole}.${small.fraction}0`;
  return fail(`${name}: "${text}" can mean ${bothMeanings(readings)}. Write ${decimal} or ${large.whole}.`);
}

// With so many decimal places, or as many as it needs.
function written(value, places) {
  if (value < 0n) return `-${written(-value, places)}`;
  const digits = String(value).padStart(19, "0");
  const decimals = digits.slice(-18);
  const kept = places === undefined ? decimals.replace(/0+$/, "") : decimals.slice(0, places);
  return digits.slice(0, -18) + (kept === "" ? "" : `.${kept}`);
}

// To so many decimal places, halves away from zero.
function rounded(value, places) {
  if (value < 0n) return -rounded(-value, places);
  const unit = 10n ** BigInt(18 - places);
  return ((value + unit / 2n) / unit) * unit;
}

// Divides a total by weights, so that the parts add up to it: what rounding leaves goes to those who lost most by it, on a tie to the first.
function divide(total, weights, places) {
  const unit = 10n ** BigInt(18 - places);
  if (total % unit !== 0n) fail(`${written(total)} has more than ${places} decimal places. Say places=… for more.`);
  const sum = weights.reduce((all, weight) => all + weight, 0n);
  const parts = weights.map((weight, index) => ({
    index,
    units: ((total / unit) * weight) / sum,
    lost: ((total / unit) * weight) % sum,
  }));
  let left = parts.reduce((rest, { units }) => rest - units, total / unit);
  for (const part of [...parts].sort(
    (a, b) => Number(b.lost > a.lost) - Number(a.lost > b.lost) || a.index - b.index,
  )) {
    if (left === 0n) break;
    part.units += 1n;
    left -= 1n;
  }
  return parts.map(({ units }) => units * unit);
}

function decimalPlaces() {
  const places = wholeNumber(option("places", "2"), "places");
  return places <= 18 ? places : fail("places: 18 are the most.");
}
