// Compares the ready programs with independently published results.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import { getResult, run } from "./run.ts";

/** Rows of a result: its one list of objects. */
async function rows(...given: Parameters<typeof run>): Promise<readonly Record<string, string>[]> {
  const text = await run(...given);
  assert.ok(text.startsWith("{"), text);
  const [list] = Object.values(JSON.parse(text)).filter((part) => Array.isArray(part) && typeof part[0] === "object");
  return list as readonly Record<string, string>[];
}

test("draw: anyone can reproduce the winners from the list and a drand round", async () => {
  // Round 657413 of the beacon quicknet: the randomness is the SHA-256 of the signature.
  const signature = "b713718a38ae728dfd477991af2822e08d2f305e47718cef9f7848ce4050e7be41076862b98fad56e91a6b85b89cd97b";
  const sha256 = (data: string | Buffer): string => createHash("sha256").update(data).digest("hex");
  const seed = sha256(Buffer.from(signature, "hex"));
  const names = ["Ada", "Béla", "千代", "Дарья", "Emil", "فاطمة", "Güneş"];
  const table = `name\n${names.join("\n")}\n`;

  const left = [...names];
  const expected = [1, 2, 3].map((place) => {
    const number = BigInt(`0x${sha256(`${sha256(`${seed} ${sha256(table)}`)} ${place}`)}`) % BigInt(left.length);
    return left.splice(Number(number), 1)[0];
  });
  const drawn = await rows(
    "draw",
    table,
    `seed=0x${seed.toUpperCase()}`,
    "from=drand quicknet, round 657413",
    "seats=3",
  );
  assert.deepEqual(
    drawn.map(({ name }) => name),
    expected,
  );
  // Before anybody has left, a number is a place on the list.
  assert.equal(names[Number(drawn[0]?.number) - 1], expected[0]);
});

test("stv: round by round as in a published count", async () => {
  // testdata/ballots/vegetables.blt and testdata/meek/vegetables.fixed9.log of github.com/gendx/stv-rs, Apache-2.0.
  const table = `ballots,1,2
1,Apple,Banana\n2,Banana,Cherry\n3,Cherry,Date\n4,Date,Eggplant\n5,Eggplant,Fig
6,Fig,Grape\n7,Grape,Hazelnut\n8,Hazelnut,Jalapeno\n9,Jalapeno,Apple\n`;
  const published = [
    ["Grape elected", 9.000000001, { Grape: 13, Hazelnut: 8, Jalapeno: 9 }],
    ["Hazelnut, Jalapeno elected", 8.630769232, { Grape: 9.000000009, Hazelnut: 10.153846149 }],
    ["Apple defeated", 8.416270386, { Apple: 2.83254031, Grape: 8.41627046, Jalapeno: 8.416270642 }],
    ["Date defeated", 7.000000429, { Date: 4, Hazelnut: 7.000000712, Jalapeno: 7.000000798 }],
    ["Eggplant elected", 7.000000429, { Eggplant: 9, Cherry: 5, Grape: 7.000000631 }],
  ] as const;
  const rounds = await rows("stv@1.1", table, "seats=4", "withdrawn=Banana; Fig");
  assert.deepEqual(
    rounds.map(({ event }) => event),
    published.map(([event]) => event),
  );
  // That count rounds shares of votes down, where the rule says up.
  const isNear = (found: unknown, value: number): boolean => Math.abs(Number(found) - value) < 1e-7;
  for (const [index, [event, quota, votes]] of published.entries()) {
    const round = rounds[index] as unknown as { quota: string; votes: Record<string, string> };
    assert.ok(isNear(round.quota, quota), event);
    for (const [name, value] of Object.entries(votes)) assert.ok(isNear(round.votes[name], value), `${event}: ${name}`);
  }
});

test("stv: a tie stops the count until lots are drawn", async () => {
  const table = "1,2\nAda,\nAda,\nBela,Ada\n,Chidi\n";
  assert.match(await run("stv@1.1", table, "seats=1"), /^Bela and Chidi are tied .*ties="Bela; Chidi"$/);
  const [round] = await rows("stv@1.1", table, "seats=1", 'ties="Chidi; Bela"');
  assert.equal(round?.event, "Chidi defeated");
  assert.match(await run("stv@1.1", table, "seats=1", "withdrawn=Emil"), /nobody on the ballots is called "Emil"/);
});

test("quadratic-funding: matches Gitcoin's example, with and without a cap", async () => {
  // The example of packages/api/docs/linearQF.md of github.com/gitcoinco/grants-stack.
  const gifts = { one: [1, 4, 1, 9], two: [1, 1, 1, 1, 1, 1, 4], three: [1, 9, 1, 9, 1, 9, 4] };
  const lines = Object.entries(gifts).flatMap(([project, list]) =>
    list.map((gift, donor) => `${project},${donor},${gift}`),
  );
  const table = `project,donor,amount\n${lines.join("\n")}\n`;
  const matched = async (...settings: readonly string[]): Promise<readonly unknown[]> =>
    (await rows("quadratic-funding", table, ...settings)).map(({ project, matched }) => [project, matched]);
  const all = [
    ["three", "64.80"],
    ["two", "21.60"],
    ["one", "13.60"],
  ];
  assert.deepEqual(await matched("pool=100"), all);
  const capped = [
    ["three", "50.00"],
    ["two", "30.68"],
    ["one", "19.32"],
  ];
  assert.deepEqual(await matched("pool=100", "cap=50"), capped);
});

test("retro-funding: matches the payouts of Optimism's third round", async () => {
  // Votes and results of some projects in rpgf/rpgf3/results of github.com/ethereum-optimism/op-analytics; the quorum
  // was 17, the least 1500.
  const votes: Readonly<Record<string, readonly [published: number, votes: string]>> = {
    "Bankless Africa": [
      14906.892646669992,
      "18000 2000 10000 50000 25000 15000 2000 0 27000 32000 32000 15000 100000 2000 110000 200000 32000 34000 5000 13000 50000 0 1000000 2000 5000 25000 0 50000 10000 1500 0 0 2000",
    ],
    "1W3": [
      19875.85686222665,
      "150000 75000 2000 5000 150000 0 5000 15000 25000 0 20000 300 12000 50000 20000 5000 7500 35000 100000 100 40000 65000 15000 20000 75000 50000 1500",
    ],
    ATK: [
      6708.101691001496,
      "10000 4400 4400 250 15000 15000 10000 7500 50000 5000 1500 6000 8000 1500 10000 4800 4400 8500",
    ],
    "Bankless Publishing": [
      10931.72127422466,
      "10000 0 50000 25000 10000 25000 20000 300000 12000 40000 40000 0 5000 40000 10000 25000 10000 0 10000 0",
    ],
    "Base Punk": [0, "5000 28000 1000 42000 570 0 28000 60000 15000 60000 0 10000 15000"],
  };
  const lines = Object.entries(votes).flatMap(([project, [, list]]) =>
    list.split(" ").map((vote, voter) => `${voter},${project},${vote}`),
  );
  const total = Object.values(votes).reduce((sum, [published]) => sum + published, 0);
  const table = `voter,project,amount\n${lines.join("\n")}\n`;
  const results = await rows("retro-funding", table, `total=${total.toFixed(2)}`, "quorum=17", "least=1500");
  assert.equal(results.length, 5);
  for (const { project = "", gets } of results) {
    const [published = Number.NaN] = votes[project] ?? [];
    assert.ok(Math.abs(Number(gets) - published) <= 0.01, `${project} gets ${gets}, not ${published}`);
  }
});

test("price-index: the index numbers of the Producer Price Index Manual", async () => {
  // Chapter 19 of the manual of ILO, IMF, OECD, UNECE and World Bank, 2004: tables 19.1 and 19.2, and what follows from
  // them.
  const prices = ["1 1 1 1 1 1", "1.2 3 1.3 .7 1.4 .8", "1 1 1.5 .5 1.7 .6", ".8 .5 1.6 .3 1.9 .4", "1 1 1.6 .1 2 .2"];
  const amounts = [
    "1 1 2 1 4.5 .5",
    ".8 .9 1.9 1.3 4.7 .6",
    "1 1.1 1.8 3 5 .8",
    "1.2 1.2 1.9 6 5.6 1.3",
    ".9 1.2 2 12 6.5 2.5",
  ];
  const zero = (text: string): string => text.replace(/^\./, "0.");
  const lines = prices.flatMap((list, period) => {
    const quantities = (amounts[period] ?? "").split(" ");
    return list.split(" ").map((price, item) => `${period + 1},${item},${zero(price)},${zero(quantities[item] ?? "")}`);
  });
  const table = `period,item,price,quantity\n${lines.join("\n")}\n`;
  const published = {
    laspeyres: ["100.00", "142.00", "134.50", "135.50", "144.00"],
    paasche: ["100.00", "138.24", "120.31", "102.09", "79.68"],
    fisher: ["100.00", "140.11", "127.21", "117.62", "107.12"],
  };
  for (const [method, expected] of Object.entries(published)) {
    const periods = await rows("price-index", table, `method=${method}`);
    assert.deepEqual(
      periods.map(({ index }) => index),
      expected,
      method,
    );
  }
});

test("tender: points follow the published weights, and equal bids share a rank", async () => {
  const table = "bidder,price,quality\nA,20,50\nB,40,100\nC,60,90\nD,40,100\n";
  const bids = await rows("tender", table, "weights=price 60 lowest, quality 40 of 100");
  assert.deepEqual(
    bids.map(({ rank, bidder, points }) => [rank, bidder, points]),
    [
      [1, "A", "80.00"],
      [2, "B", "70.00"],
      [2, "D", "70.00"],
      [4, "C", "56.00"],
    ],
  );
});

test("settlement: parts add up to the total to the cent, or each pays the price", async () => {
  const table = "meter;reading\nNorth;100,5\nSouth;20\nEast;7\nNorth;110,5\nSouth;30\nEast;17\n";
  const pays = async (setting: string): Promise<readonly unknown[]> =>
    (await rows("settlement", table, setting)).map((row) => row.pays);
  assert.deepEqual(await pays("total=100"), ["33.34", "33.33", "33.33"]);
  assert.deepEqual(await pays("price=0.3333"), ["3.33", "3.33", "3.33"]);
});

test("everyday programs: negative numbers, either decimal mark, and names that differ only in case", async () => {
  const table = "name;amount\nAda;1.250,5\nBela;-0,75\nada;2\nBela;\n";
  assert.deepEqual(await rows("totals", table.replace("name", "group")), [
    { group: "Ada", lines: 2, total: "1252.5" },
    { group: "Bela", lines: 2, total: "-0.75" },
  ]);
  const bars = Array.from({ length: 9 }, (_, index) => `N${index},${index - 4}`).join("\n");
  assert.deepEqual(await rows("chart", `name,amount\n${bars}\n`, "most=3"), [
    { name: "N0", amount: "-4" },
    { name: "N8", amount: "4" },
    { name: "others", amount: "0" },
  ]);
  assert.deepEqual(JSON.parse(await run("statistics", "value\n7\n\n1\n4\n-2\n")), {
    count: 4,
    sum: "10",
    average: "2.5",
    median: "2.5",
    lowest: "-2",
    highest: "7",
    lowerQuartile: "0.25",
    upperQuartile: "4.75",
    standardDeviation: "3.872983346",
  });
  const found = await rows("compare", "first,second\nAda,bela\nBela,\nDaria,\n");
  assert.deepEqual(
    found.map(({ entry, found: where }) => `${entry} ${where}`),
    ["Ada only in the first", "Daria only in the first", "bela in both"],
  );
});

test("settlement: a meter with one reading is refused, and a repeated line says that it used nothing", async () => {
  const table = "meter,reading\nFlat 1,1000\nFlat 2,500\nFlat 1,1100\n";
  assert.match(await run("settlement", table, "total=100"), /line 3: "Flat 2" has only one reading.*repeat the line/);
  const pays = async (more: string): Promise<readonly unknown[]> =>
    (await rows("settlement", table + more, "total=1000")).map((row) => row.pays);
  assert.deepEqual(await pays("Flat 2,500\n"), ["1000.00", "0.00"]);
  assert.deepEqual(await pays("flat 2,900\n"), ["200.00", "800.00"]);
});

test("retro-funding: a single vote among several voters only decides if the quorum says so", async () => {
  const table = "voter,project,amount\nA,Library,500\nB,Library,1500\nC,Libary,9000\n";
  const gets = async (text: string, ...settings: readonly string[]): Promise<string> =>
    (await rows("retro-funding", text, "total=100", ...settings)).map((row) => `${row.project} ${row.gets}`).join();
  assert.match(await run("retro-funding", table, "total=100"), /"Libary" has only one vote.*quorum=2.*quorum=1/);
  assert.equal(await gets(table, "quorum=2"), "Library 100.00,Libary 0.00");
  assert.equal(await gets(table, "quorum=1"), "Libary 90.00,Library 10.00");
  assert.equal(await gets("voter,project,amount\nA,Library,3\nA,Museum,1\n"), "Library 75.00,Museum 25.00");
});

test("chart: the largest bar is shown when smaller ones tie, and there is one bar for the others", async () => {
  assert.deepEqual(await rows("chart", "name,amount\nA,5\nB,5\nOthers,8\nC,9\nD,1\n", "most=3"), [
    { name: "A", amount: "5" },
    { name: "C", amount: "9" },
    { name: "others", amount: "14" },
  ]);
});

test("statistics: tiny values aren't rounded to zero", async () => {
  assert.equal((await getResult("statistics", "value\n0.0000001\n0.0000002\n")).average, "0.00000015");
});

test("tender: refuses a criterion that is named twice", async () => {
  const failure = await run("tender", "bidder,price\nA,1\n", "weights=price 60 lowest, Price 40 lowest");
  assert.match(failure, /the column "price" is used twice/);
});
