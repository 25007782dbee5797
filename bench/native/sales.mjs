// Splits a CSV text of 400,000 lines, adds it up by group, and sorts the groups.
const lines = Array.from({ length: 400_000 }, (_, n) => `shop${(n * 7919) % 97},item${n % 1013},${(n % 99_991) / 100}`);
const text = lines.join("\n");

const totals = new Map();
for (const line of text.split("\n")) {
  const [shop, item, amount] = line.split(",");
  const key = `${shop} ${item}`;
  totals.set(key, (totals.get(key) ?? 0) + Number(amount));
}

const ranking = [...totals].map(([key, total]) => ({ key, total })).sort((a, b) => b.total - a.total);
process.stdout.write(`${JSON.stringify(ranking.slice(0, 100))}\n`);
